"""Suggestions in the browsable API: their table, and calendar files that are the meetings in it."""

from datetime import UTC, datetime, timedelta

import pytest
from icalendar import Calendar

from tests.support.pages.browsable import HTML, read_caption, read_links, read_row_links, read_rows
from tests.support.scheduling.queries import FUTURE_DAY, FUTURE_WEEK, put_resource
from tests.support.users.factories import ALWAYS

pytestmark = pytest.mark.usefixtures("availability")


def download(client, url):
    [vevent] = Calendar.from_ical(client.get(url).content).walk("VEVENT")
    return vevent


def test_table_has_the_times_and_who_is_missing(client, store_user):
    ann, bob = store_user("ann", "monday 09-11"), store_user("bob", "monday 10-11")
    query = {"attendees": ann, "optional_attendees": bob, "limit": 5, "timezone": "Asia/Tokyo", **FUTURE_DAY}

    page = client.get("/suggestions", query, headers=HTML)

    assert [(row["Time"], row["Not free"]) for row in read_rows(page)] == [
        ("Mon 23 Nov 2037, 18:00 to 19:00", bob),
        ("Mon 23 Nov 2037, 19:00 to 20:00", ""),
    ]
    assert read_caption(page) == "2 rows. Times are in Asia/Tokyo."


@pytest.mark.parametrize(
    "criteria",
    [
        {"prefer": "random", "step": 15},
        {"prefer": "last", "duration": 45},
        {"prefer": "best", "align": 30, "buffer": 15, "index": 2},
        {"stretches": "true", "duration": 90},
        {"repeat": "weekly", "end": "2038-01-01"},
        {"repeat": "weekly", "end": "2038-01-01", "stretches": "true"},
    ],
)
def test_each_row_has_the_calendar_file_of_its_own_meeting(client, store_user, criteria):
    ann = store_user("ann", "monday 09:15-12", "tuesday 09-12", "friday 13-17")
    query = {"attendees": ann, "limit": 3, "title": "Q&A", **FUTURE_WEEK, **criteria}

    page = client.get("/suggestions", query, headers=HTML)

    assert len(read_rows(page)) == 3
    for row, links in zip(read_rows(page), read_row_links(page), strict=True):
        vevent = download(client, links["ics"])
        assert row["Time"] == f"{vevent.start:%a %-d %b %Y, %H:%M} to {vevent.end:%H:%M}"
        assert (vevent["SUMMARY"], "RRULE" in vevent) == ("Q&A", "repeat" in criteria)
    assert (page.text.count(">json</a>"), page.text.count(">ics</a>")) == (1, 3)  # the menu has no fourth file


@pytest.mark.parametrize("criteria", [{"prefer": "last"}, {"prefer": "random", "seed": 5}])
def test_calendar_file_stays_the_same_meeting_as_time_passes(client, store_user, time_machine, criteria):
    now = datetime.now(UTC)
    page = client.get("/suggestions", {"attendees": store_user("ann", *ALWAYS), **criteria}, headers=HTML)
    url = read_row_links(page)[0]["ics"]
    start = download(client, url).start

    time_machine.move_to(now + timedelta(minutes=61))

    assert download(client, url).start == start


@pytest.mark.parametrize("criteria", [{}, {"repeat": "weekly"}])
def test_calendar_file_of_a_time_that_is_no_longer_free_is_an_error(client, store_user, users, criteria):
    ann = store_user("ann", "monday 09-12")
    query = {"attendees": ann, "start": "2037-11-23", **criteria}
    [links] = read_row_links(client.get("/suggestions", query, headers=HTML))

    put_resource(users, ann, "availability", {"intervals": [{"day": "monday", "start": "10:00", "end": "12:00"}]})

    assert client.get(links["ics"]).status_code == 404


def test_format_links_repeat_a_posted_query(client, store_user):
    attendees = [store_user("ann+1", "monday 09-12"), store_user("bob", "monday 10-12")]
    query = {"attendees": attendees, "names": False, "prefer": "random", "step": 5.0, "pools": [], **FUTURE_WEEK}

    page = client.post("/suggestions", query, format="json", headers=HTML)

    links = read_links(page)
    assert client.get(links["json"]).json() == page.data
    assert download(client, links["ics"]).start.isoformat() == page.data["suggestions"][0]["start"]


def test_query_that_no_url_can_repeat_has_no_links(client, store_user):
    query = {"attendees": [store_user(f"u{number}", "monday 09-12") for number in range(51)], **FUTURE_WEEK}

    page, rejected = (client.post("/suggestions", body, format="json", headers=HTML) for body in (query, {}))

    assert read_row_links(page) == [{}]
    assert not {"json", "ics"} & {*read_links(page), *read_links(rejected)}
