"""Users in the browsable API."""

import html
import re
from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.pages import BROWSER

pytestmark = pytest.mark.usefixtures("ann")


def get_page(client: APIClient, path: str) -> str:
    page: Any = client.get(path, headers={"Accept": BROWSER})
    return html.unescape(page.content.decode())


def test_user_links_to_week_overrides_and_sharing(client: APIClient) -> None:
    links = re.findall(r'href="(/users/ann@example\.org/\w+)"', get_page(client, "/users/ann@example.org"))

    assert [link.rpartition("/")[2] for link in links[:3]] == ["availability", "overrides", "sharing"]
    assert [client.get(link).status_code for link in links] == [200] * len(links)


def test_grid_has_one_line_for_each_day(client: APIClient) -> None:
    page = get_page(client, "/users/ann@example.org/availability")

    assert f"[{', '.join(['0'] * 9 + ['1'] * 3 + ['0'] * 12)}]" in page


@pytest.mark.parametrize("path", ["availability", "overrides"])
def test_raw_data_form_shows_an_example(client: APIClient, path: str) -> None:
    assert client.put("/users/ann@example.org/availability", {"intervals": []}, format="json").status_code == 200

    page = get_page(client, f"/users/ann@example.org/{path}")

    assert '"start": "09:00"' in page or '"from": "2030-08-05"' in page
