"""The time zone of the list of bookings, and what that list omits."""

import pytest

from tests.support.api.problems import assert_problem
from tests.support.meetings.events import ALWAYS, ANN, MONDAY, hour
from tests.support.system.commands import call

SYDNEY = "Australia/Sydney"
DAY = "start=2030-01-08&end=2030-01-09"


@pytest.fixture
def staff(book, create_user):
    """Return a function that books a user of each time zone for 9:00 on 8 January in Sydney."""

    def staff(*timezones, name="user"):
        emails = [f"{name}{index}@example.org" for index in range(len(timezones))]
        for email, timezone in zip(emails, timezones, strict=True):
            create_user(email, availability=ALWAYS, timezone=timezone)
            assert book(email.partition("@")[0], hour(22), email).status_code == 201
        return emails

    return staff


@pytest.mark.parametrize(
    ("timezones", "expected"),
    [
        ([SYDNEY], SYDNEY),
        ([SYDNEY, SYDNEY, "UTC"], SYDNEY),
        ([SYDNEY, SYDNEY, "Australia/NSW", "Asia/Tokyo", "Asia/Tokyo"], SYDNEY),
        ([SYDNEY, "Asia/Tokyo"], "UTC"),
        ([], "UTC"),
    ],
)
def test_day_is_that_of_more_than_half_of_the_users_with_bookings(api_request, staff, timezones, expected):
    staff(*timezones)

    page = api_request("GET", f"/bookings?{DAY}").json()
    sheet = call("list_meetings", "--from", "2030-01-08").out

    starts = [item["meetings"][0]["start"] for item in page["results"]]
    assert page["timezone"] == expected
    assert starts == (["2030-01-08T09:00:00+11:00"] * len(timezones) if expected == SYDNEY else [])
    assert sheet.count("Interview") == len(starts)


def test_cities_whose_clocks_agree_make_a_majority_together(api_request, staff):
    staff(SYDNEY, SYDNEY, "Australia/Melbourne", "Asia/Tokyo", "Europe/Berlin")

    assert api_request("GET", "/bookings").json()["timezone"] == SYDNEY


def test_users_who_only_have_a_calendar_do_not_count(api_request, staff):
    staff(SYDNEY)
    api_request("PUT", f"/users/{ANN}/calendars/work", {"kind": "busy", "intervals": [hour(9)]})

    assert api_request("GET", "/bookings").json()["timezone"] == SYDNEY


def test_attendees_and_timezone_overrule_the_majority(api_request, staff):
    sydney, _, tokyo = staff(SYDNEY, SYDNEY, "Asia/Tokyo")

    def get_start(query):
        return api_request("GET", f"/bookings?{query}").json()["results"][0]["meetings"][0]["start"]

    assert get_start(f"attendees={tokyo}") == "2030-01-08T07:00:00+09:00"
    assert get_start(f"attendees={tokyo},{sydney}") == get_start("timezone=UTC") == "2030-01-07T22:00:00Z"


@pytest.mark.parametrize("timezone", [SYDNEY, "UTC"])
def test_next_page_keeps_the_time_zone(api_request, staff, timezone):
    staff(timezone, timezone)
    first = api_request("GET", "/bookings?limit=1").json()
    staff(*["Asia/Tokyo"] * 3, name="new")

    second = api_request("GET", first["next"]).json()

    assert (second["timezone"], second["results"][0]["meetings"]) == (timezone, first["results"][0]["meetings"])


def test_same_date_as_start_and_end_gets_a_hint(api_request):
    rejected = api_request("GET", "/bookings?start=2030-01-08&end=2030-01-08")

    assert_problem(
        rejected, 400, "end: The end must be later than the start. To include that whole day, use end=2030-01-09."
    )


def test_only_the_page_that_passes_over_a_poll_says_so(api_request, book, client, create_event):
    for start in (9, 11, 13):
        book(f"at-{start}", hour(start))
    assert api_request("GET", "/bookings").json()["unlisted"] is False
    assert "omits" not in client.get("/bookings", headers={"Accept": "text/html"}).text
    poll = create_event(**MONDAY)
    api_request("PUT", f"{poll.path}/people/Ann", {"email": ANN})
    assert api_request("PUT", f"{poll.path}/slot", hour(10), poll.key).status_code == 200

    pages = [api_request("GET", "/bookings?limit=1").json()]
    while pages[-1]["next"]:
        pages.append(api_request("GET", pages[-1]["next"]).json())

    assert [page["unlisted"] for page in pages] == [False, True, False]
    only_poll = api_request("GET", "/bookings?start=2030-01-07T10:00Z&end=2030-01-07T11:00Z").json()
    assert (only_poll["results"], only_poll["unlisted"]) == ([], True)
    assert "This page omits some meetings" in client.get("/bookings", headers={"Accept": "text/html"}).text
