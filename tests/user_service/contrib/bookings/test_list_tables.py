"""The lists of bookings and meetings in the browsable API."""

from urllib.parse import urldefrag

import pytest

from tests.support.meetings.events import ANN, BEN, FIRST, RED, SEMINAR
from tests.support.meetings.series import at
from tests.support.pages.browsable import (
    HTML,
    MARKUP,
    read_caption,
    read_controls,
    read_links,
    read_messages,
    read_rows,
)

LISTS = ["/bookings", f"/users/{ANN}/meetings"]
MARCH = "start=2030-03-01&end=2030-04-02&timezone=Europe/Berlin&conflicts=true"  # 32 days, less an hour


@pytest.fixture
def visit(client):
    return lambda url: client.get(url, headers=HTML, follow=True)


def test_attendees_and_conflicts_have_names_which_stay_text(api_request, book, visit):
    for email, name in {ANN: MARKUP, BEN: "Kim", RED: "Kim"}.items():
        api_request("PATCH", f"/users/{email}", {"name": name})
    book("a", FIRST, ANN, BEN, RED)
    api_request("PUT", f"/users/{ANN}/overrides/2030-03-04", {"intervals": []})

    [booking], [meeting] = (read_rows(visit(f"{path}?conflicts=true")) for path in LISTS)

    assert booking["Attendees"] == f"{MARKUP} Kim ({BEN}) Kim ({RED})"
    assert booking["Conflicts"] == meeting["Conflicts"] == f"{MARKUP}: a day off or changed hours"


@pytest.mark.usefixtures("seminar")
@pytest.mark.parametrize("path", LISTS)
def test_short_list_has_a_row_for_each_date_in_order(api_request, book, visit, path):
    book("between", at("03-12"))
    api_request("PUT", f"/users/{ANN}/overrides/2030-03-18", {"intervals": []})

    page = visit(f"{path}?{MARCH}")

    assert [(row["Time"].partition(" 2030")[0], bool(row["Conflicts"])) for row in read_rows(page)] == [
        ("Mon 4 Mar", False),
        ("Mon 11 Mar", False),
        ("Tue 12 Mar", False),
        ("Mon 18 Mar", True),
        ("Mon 25 Mar", False),
        ("Mon 1 Apr", False),
    ]
    assert read_caption(page) == "6 rows. Times are in Europe/Berlin."
    assert "more meetings between these" in read_caption(visit(f"{path}?{MARCH}&limit=1"))


def test_32_days_may_have_an_extra_hour(book, visit):
    book("s", at("10-07"), **SEMINAR | {"until": "2030-10-14"})

    assert len(read_rows(visit("/bookings?start=2030-10-01&end=2030-11-02&timezone=Europe/Berlin"))) == 2


@pytest.mark.usefixtures("seminar")
@pytest.mark.parametrize("query", ["", MARCH.replace("04-02", "04-03")])
def test_longer_list_says_that_a_series_has_one_row(visit, query):
    page = visit(f"/bookings?{query}")

    assert len(read_rows(page)) == 1
    assert "A series has only one row" in read_caption(page)


@pytest.mark.usefixtures("seminar")
@pytest.mark.parametrize("path", [f"/bookings?attendees={ANN}&", f"/users/{ANN}/meetings?"])
def test_links_lead_to_today_and_the_neighboring_days(visit, travel, path):
    travel("03-12T00:30")  # still Monday in UTC

    today = visit(read_links(visit(f"{path}start=2030-04-01&timezone=Europe/Berlin"))["Today"])
    yesterday = visit(read_links(today)["Previous day"])

    assert read_messages(today) == "Nothing is listed for Tue 12 Mar 2030."
    assert [row["Time"] for row in read_rows(yesterday)] == ["Mon 11 Mar, 10:00 to 11:00"]
    assert read_links(yesterday)["Next day"] == read_links(today)["Today"]
    assert read_links(today)["Today"].startswith(path)


def test_empty_list_says_so(visit):
    assert read_messages(visit("/bookings")) == "Nothing is listed for this period."


def test_deleting_a_user_leads_to_the_conflicts_alone(client, book, visit):
    book("a", FIRST)
    assert "Show only conflicts" not in read_links(visit("/bookings?conflicts=true"))

    url, target = urldefrag(read_links(client.delete(f"/users/{BEN}", headers=HTML))["Bookings with a conflict"])

    assert read_rows(visit(url))[0]["Conflicts"] == "a deleted attendee"
    assert read_links(visit(url))["Show only conflicts"] == f"#{target}"


@pytest.mark.parametrize(("zone", "controls"), [("Etc/GMT+5", {"timezone": "Etc/GMT+5"}), ("UTC", {})])
def test_new_booking_has_the_time_zone_of_the_list_unless_that_is_utc(client, visit, zone, controls):
    page = client.get("/bookings", {"timezone": zone}, headers=HTML)

    assert read_controls(visit(read_links(page)["New booking"])) == controls
