"""In lists of meetings, a moved date has a reference of its own. What is done to that item spares the series."""

import json
from dataclasses import replace

import pytest
from django.test import Client

from tests.support.meetings.meeting_model import Time
from tests.support.meetings.moved_series import (
    ALL,
    DAY,
    MOVED,
    REGULAR,
    WEDNESDAY,
    WEEKLY,
    get_api_path,
    get_attended,
)
from tests.support.meetings.office import local
from tests.support.system import commands
from user_service.contrib.meetings.audit import identify_event_id

NEW_SLOT = WEEKLY.slot(1, WEDNESDAY)


def get_item(office):
    """Return the moved date as `list_meetings` shows it."""
    items = json.loads(commands.call("list_meetings", office.emails["Ben"], "--json").out)["results"]
    [item] = [item for item in items if not item["repeat"]]
    return item


@pytest.fixture
def url(office, path):
    """The moved date's path in the API, from its link in Ann's list of meetings."""
    page = office.call("GET", f"/users/{office.emails['Ann']}/meetings", token=office.get_token("Ann")).json()
    [item] = [item for item in page["results"] if "repeat" not in item]
    return f"/events/{item['url'].rpartition('/')[2]}"


def put_slot(office, url, slot, name="Ann", **fields):
    start, end = (local(minute).isoformat() for minute in slot)
    return office.api_request("PUT", f"{url}/slot", office.get_token(name), {"start": start, "end": end, **fields})


@pytest.mark.parametrize("field", ["id", "url"])
def test_delete_event_cancels_only_the_moved_date(office, path, field):
    item = get_item(office)

    deleted = json.loads(commands.call("delete_event", item[field], "--yes", "--json").out)["deleted"]

    assert get_attended(office, "Ben") == REGULAR
    assert deleted.items() <= item.items()
    assert commands.call("delete_event", item[field], "--yes").code == 1


def test_delete_cancels_only_the_moved_date_even_if_it_is_repeated(office, url):
    statuses = [office.api_request("DELETE", url, office.get_token("Ann")).status_code for _ in range(2)]

    assert statuses == [204, 404]
    assert get_attended(office, "Ben") == REGULAR


def test_put_slot_moves_only_that_date_which_keeps_its_reference(office, url):
    assert put_slot(office, url, NEW_SLOT).status_code == 200

    assert get_attended(office, "Ben") == sorted([*REGULAR, NEW_SLOT])
    assert f"/events/{get_item(office)['id']}" == url


def test_reference_stays_if_the_series_gets_another_weekday(office, path, url):
    new = replace(WEEKLY, time=Time(3, 0, 60))
    office.reschedule(path, new)

    office.call("DELETE", url, token=office.get_token("Ann"))

    assert get_attended(office, "Ben") == [new.slot(period) for period in (0, 2, 3)]


@pytest.mark.parametrize(("has_declined", "status"), [(False, 409), (True, 200)])
def test_busy_attendee_blocks_the_move_unless_they_have_declined(office, path, url, has_declined, status):
    if has_declined:
        office.use_link("Ben", path, person="Ben", miss=DAY)
    office.block("Ben", NEW_SLOT)

    assert put_slot(office, url, NEW_SLOT).status_code == status

    assert get_attended(office, "Ben") == (REGULAR if has_declined else ALL)


@pytest.mark.quick
def test_rejected_and_unchanged_requests_change_nothing(office, url):
    etag = office.call("GET", url)["ETag"]
    outdated = Client(headers={"Authorization": f"Bearer {office.get_token('Ann')}", "If-Match": '"0"'})

    assert put_slot(office, url, MOVED).status_code == 200
    assert put_slot(office, url, NEW_SLOT, repeat="weekly", until="2030-04-30").status_code == 400
    assert put_slot(office, url, NEW_SLOT, name="Ben").status_code == 401
    assert office.api_request("DELETE", url, office.get_token("Ben")).status_code == 401
    assert outdated.delete(url).status_code == 412
    for unknown in ("20300325", "20309999"):
        assert office.api_request("DELETE", url[:-8] + unknown, office.get_token("Ann")).status_code == 404
    assert (office.call("GET", url)["ETag"], office.receive()) == (etag, [])


def test_attendee_who_leaves_the_moved_date_stays_in_the_series(office, url):
    office.call("DELETE", f"{url}/people/Ben", token=office.get_token("Ben"))

    assert get_attended(office, "Ben") == REGULAR


def test_everything_else_takes_the_reference_for_the_series(office, path, url):
    reference, token = url.rpartition("/")[2], office.get_token("Ann")
    series = office.call("GET", get_api_path(path)).json()
    assert reference != series["id"]
    query = {"emails": [office.emails["Ben"]], "start": MOVED[0], "end": MOVED[1], "booking": reference}

    assert office.call("GET", url).json() == series
    assert Client().get(f"/event/{reference}")["Location"] == path
    assert json.loads(commands.call("show_event", reference, "--json").out)["id"] == series["id"]
    assert office.call("POST", "/events/changes", {"events": {reference: 0}}).json()["events"][reference] > 0
    assert not any(office.call("POST", "/users/availability/query", query, token).json()["busy"].values())
    assert "Only a poll" in Client().post("/events/query", {"event": reference}, "application/json").text
    assert identify_event_id(reference) == identify_event_id(series["id"])
    assert office.call("PATCH", url, {"title": "Sync"}, token).json()["id"] == series["id"]
    assert "BEGIN:VCALENDAR" in Client().get(f"/event/{reference}/calendar", follow=True).text


@pytest.mark.quick
def test_shortening_the_date_needs_no_access_to_the_attendees(office, url):
    office.call("PUT", f"/users/{office.emails['Ben']}/sharing", {"rule": "nobody"})
    shorter = (MOVED[0], MOVED[1] - 30)

    assert [put_slot(office, url, slot).status_code for slot in (MOVED, shorter, NEW_SLOT)] == [200, 200, 403]
    assert get_attended(office, "Ann") == sorted([*REGULAR, shorter])


def test_delete_event_with_the_reference_keeps_the_page_of_a_canceled_series(office, path):
    reference = get_item(office)["id"]
    office.organize(f"{path}/change", delete="1", sure="delete")

    assert commands.call("delete_event", reference, "--yes").code == 1
    assert "Planning" in Client().get(path).text
