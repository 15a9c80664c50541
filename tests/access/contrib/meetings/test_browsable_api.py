"""The edit forms of the browsable API for a series with a moved date."""

import html
import re

import pytest
from django.test import Client

from tests.access.contrib.meetings.moved_series import ALL, DAY, get_api_path, get_attended
from tests.support.pages import BROWSER


@pytest.mark.parametrize(("method", "suffix"), [("PATCH", ""), ("PUT", "/slot"), ("PUT", f"_{DAY:%Y%m%d}/slot")])
def test_untouched_form_changes_nothing(office, path, method, suffix):
    url, token = get_api_path(path) + suffix, office.get_token("Ann")
    page = Client().get(url, headers={"Accept": BROWSER, "Authorization": f"Bearer {token}"})
    [body] = re.findall('<textarea name="_content".*?>(.*?)</textarea>', page.text, re.DOTALL)

    office.call(method, url, html.unescape(body), token)

    assert office.receive() == []
    assert get_attended(office, "Ann") == get_attended(office, "Ben") == ALL
