"""The table of suggestions says what a series really is, and what to do if nothing fits."""

import re

import pytest
from icalendar import Calendar

from tests.support.pages.browsable import HTML, read_messages, read_row_links, read_rows
from tests.support.scheduling.queries import FUTURE_DAY, put_resource

pytestmark = pytest.mark.usefixtures("availability")

WEEK = {"start": "2037-11-23", "end": "2037-11-30"}
LATER_END, QUORUM = "a later end", "min_attendees"


def test_series_shows_its_last_meeting_and_how_many_dates_take_place(client, store_user):
    zones = {"ann": "Europe/Berlin", "bob": "America/Chicago"}
    pair = [store_user(name, "monday 09-17", timezone=zone) for name, zone in zones.items()]
    query = {"attendees": pair, "duration": 90, "repeat": "weekly", "start": "2038-01-11", "timezone": zones["ann"]}

    [row] = read_rows(client.get("/suggestions", query, headers=HTML))

    assert (row["Time"], row["Last date"]) == ("Mon 15 Mar 2038, 15:00 to 16:30", "Mon 22 Mar 2038")
    assert row["Dates"] == "2 of 26"


def test_calendar_file_of_a_series_is_not_named_after_someone_who_never_comes(client, store_user):
    team = [store_user("ann", "monday 09-12"), store_user("bob", "monday 09-12"), store_user("cy", "friday 09-12")]

    response = client.get("/suggestions", {"attendees": team, "repeat": "weekly", "format": "ics", **WEEK})

    [vevent] = Calendar.from_ical(response.content).walk("VEVENT")
    assert (vevent["SUMMARY"], vevent["DESCRIPTION"]) == ("Meeting with Ann and Bob", f"Not free: {team[2]}")


@pytest.mark.parametrize("stretches", ["false", "true"])
def test_alternatives_are_rows(client, store_user, stretches):
    team = [store_user("ann", "monday 09-12"), store_user("bob", "monday 09-12"), store_user("cy", "monday 11:30-13")]

    page = client.get("/suggestions", {"attendees": team, "stretches": stretches, **FUTURE_DAY}, headers=HTML)

    rows = [(row["Time"].partition(", ")[2], row["Alternative"]) for row in read_rows(page)]
    assert (rows[0], rows[-1]) == (("09:00 to 10:00", "Without Cy"), ("11:30 to 12:00", "For 30 minutes"))
    assert "Nothing found" in read_messages(page)


@pytest.mark.parametrize(
    ("weeks", "window", "advice"),
    [
        (["monday 09-12", "friday 09-12"], WEEK, []),
        (["monday 09-12", "monday 11:30-13"], WEEK, []),
        (["monday 09-12", "friday 09-12"], FUTURE_DAY, [LATER_END]),
        (["monday 09-12", "monday 09-12", "friday 09-12"], WEEK, [QUORUM]),
    ],
)
def test_advice_is_only_what_can_help(client, store_user, weeks, window, advice):
    attendees = [store_user(f"user{number}", week) for number, week in enumerate(weeks)]

    messages = read_messages(client.get("/suggestions", {"attendees": attendees, **window}, headers=HTML))

    assert [words for words in (LATER_END, QUORUM) if words in messages] == advice


def test_later_end_is_advised_if_a_day_off_empties_the_week(client, store_user, users):
    ann = store_user("ann", "monday 09-12")
    put_resource(users, ann, "overrides/2037-11-23", {"intervals": []})

    assert LATER_END in read_messages(client.get("/suggestions", {"attendees": ann, **WEEK}, headers=HTML))


def test_outdated_calendar_link_says_that_the_time_is_no_longer_free(client, store_user, users):
    ann = store_user("ann", "monday 09-12")
    [links] = read_row_links(client.get("/suggestions", {"attendees": ann, **WEEK}, headers=HTML))
    put_resource(users, ann, "overrides/2037-11-23", {"intervals": []})

    assert "no longer free" in client.get(links["ics"], headers=HTML).text


def test_default_of_prefer_is_not_labeled_with_a_value_that_a_series_rejects(client):
    [select] = re.findall(
        '<select [^>]*name="prefer".*?</select>', client.get("/suggestions", headers=HTML).text, re.DOTALL
    )

    assert re.findall('<option value=""[^>]*>(.*?)<', select) == ["Default"]


def test_spaces_around_a_date_or_time_are_ignored(suggest, store_user):
    result = suggest(store_user("ann", "monday 09-12"), start=" 2037-11-23 ", end="2037-11-23T10:00:00Z\t")

    assert [item["start"] for item in result["suggestions"]] == ["2037-11-23T09:00:00+00:00"]
