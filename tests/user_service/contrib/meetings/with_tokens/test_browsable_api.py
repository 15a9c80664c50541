"""The edit forms of the browsable API for a series with a moved date."""

import pytest
from django.test import Client

from tests.support.meetings.moved_series import ALL, DAY, WEEKLY, get_api_path, get_attended
from tests.support.meetings.office import local
from tests.support.pages.parsing import BROWSER, read_raw_body
from user_service.contrib.meetings import store


@pytest.mark.parametrize(("method", "suffix"), [("PATCH", ""), ("PUT", "/slot"), ("PUT", f"_{DAY:%Y%m%d}/slot")])
def test_untouched_form_changes_nothing(office, path, method, suffix):
    url, token = get_api_path(path) + suffix, office.get_token("Ann")
    page = Client().get(url, headers={"Accept": BROWSER, "Authorization": f"Bearer {token}"})

    office.call(method, url, read_raw_body(page), token)

    assert office.receive() == []
    assert get_attended(office, "Ann") == get_attended(office, "Ben") == ALL


def test_changing_a_running_series_in_its_form_keeps_its_past_dates(office, path):
    office.time_machine.move_to(local(WEEKLY.slot(2)[1]))
    url, token = f"{get_api_path(path)}/slot", office.get_token("Ann")
    body = read_raw_body(Client().get(url, headers={"Accept": BROWSER, "Authorization": f"Bearer {token}"}))
    body["until"] = str(WEEKLY.date(5))
    body["skipped"].append(str(WEEKLY.date(4)))

    office.call("PUT", url, body, token)

    assert get_attended(office, "Ann") == get_attended(office, "Ben") == [WEEKLY.slot(3), WEEKLY.slot(5)]
    assert store.get(path.rpartition("/")[2]).event.meetings == [*ALL, WEEKLY.slot(5)]
