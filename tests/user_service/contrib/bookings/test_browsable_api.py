"""Bookings in the browsable API: their tables, and the links that open a filled form."""

from urllib.parse import parse_qs, urlsplit

import pytest

from tests.support.meetings.events import ANN, BEN, RED, hour
from tests.support.pages.browsable import (
    FORM,
    HTML,
    MARKUP,
    read_caption,
    read_controls,
    read_delete_question,
    read_links,
    read_messages,
    read_row_links,
    read_rows,
)

WEEKLY = {"repeat": "weekly", "until": "2030-01-28", "timezone": "Europe/Berlin"}
DAY_OFF = {"intervals": []}


@pytest.fixture
def visit(client):
    return lambda url: client.get(url, headers=HTML, follow=True)


@pytest.fixture
def submit(client):
    """Return a function that sends the PUT form of a page, with some texts changed."""
    return lambda page, **texts: client.put(
        page.request["PATH_INFO"], read_controls(page) | texts, format="multipart", headers=FORM
    )


def test_header_leads_to_the_bookings_with_their_conflicts_in_words(api_request, book, visit):
    book("a%3F1", hour(9), title=MARKUP, place=MARKUP)
    book("b", hour(11), RED)
    book("c", hour(13), ANN, **WEEKLY)
    for day in ("2030-01-07", "2030-01-14"):
        api_request("PUT", f"/users/{ANN}/overrides/{day}", DAY_OFF)

    page = visit(read_links(visit("/users"))["Bookings"] + "&timezone=Asia/Tokyo")

    single, free, series = read_rows(page)
    reason = f"Test User ({ANN}): a day off or changed hours"
    assert single == {
        "Time": "Mon 7 Jan 2030, 18:00 to 19:00",
        "Title": MARKUP,
        "Place": MARKUP,
        "Attendees": f"Test User ({ANN}) Test User ({BEN})",
        "Conflicts": reason,
    }
    assert (free["Conflicts"], series["Conflicts"]) == ("", f"Mon 7 Jan 2030: {reason} Mon 14 Jan 2030: {reason}")
    assert read_messages(page) == "3 meetings on this page have a conflict."
    assert read_caption(page).startswith("3 rows. Times are in Asia/Tokyo.")
    assert read_row_links(page)[0] == {MARKUP: "/bookings/a%3F1"}


def test_conflicts_are_never_cut(api_request, book, visit):
    book("s", hour(9), ANN, **WEEKLY | {"until": "2030-02-18"})
    api_request("POST", f"/users/{ANN}/overrides", DAY_OFF | {"from": "2030-01-07", "to": "2030-02-18"})

    [row] = read_rows(visit("/bookings?conflicts=true&start=2030-01-07&end=2030-02-19"))

    assert row["Conflicts"].count("day off") == 7


def test_link_without_times_opens_the_stored_booking(book, visit):
    book("a", hour(9), timezone="Europe/Berlin")

    page = visit("/bookings/a?draft=move")

    assert (page.status_code, read_controls(page)["start"]) == (200, "2030-01-07T10:00")


def test_every_link_to_a_list_asks_for_conflicts(book, visit):
    book("a", hour(9))

    assert visit("/bookings/a").text.count('href="/bookings?conflicts=true"') == 2  # the header and the breadcrumb
    assert read_links(visit(f"/users/{ANN}"))["Meetings"] == f"/users/{ANN}/meetings?conflicts=true"


@pytest.mark.parametrize(
    ("path", "dates", "label"),
    [
        ("/2030-01-14", {}, "on 2030-01-14"),
        ("", {"from": "2030-01-13", "to": "2030-01-14"}, "from 2030-01-13 to 2030-01-14"),
    ],
)
def test_saved_day_off_leads_to_the_conflicts_of_its_dates(client, book, visit, path, dates, label):
    client.patch(f"/users/{ANN}", {"timezone": "Asia/Tokyo"}, format="json")
    book("a", hour(9), **WEEKLY)
    saved = (client.post if dates else client.put)(
        f"/users/{ANN}/overrides{path}", DAY_OFF | dates, format="json", headers=HTML
    )

    page = visit(read_links(saved)[f"Meetings and their conflicts {label}"])

    [row] = read_rows(page)
    assert row["Time"] == "Mon 14 Jan 2030, 18:00 to 19:00"
    assert row["Conflicts"] == "Test User: a day off or changed hours"
    assert read_messages(page) == "1 meeting on this page has a conflict."
    assert read_caption(page) == "1 row. Times are in Asia/Tokyo."
    assert read_row_links(page) == [{"Interview": "/bookings/a"}]


def test_question_before_deleting_a_user_names_what_happens_to_her_meetings(client, book, visit):
    book("a", hour(9))

    question = read_delete_question(visit(f"/users/{ANN}"))

    assert question == (
        f"Delete {ANN}? This user leaves all their meetings, past ones too. Those without other attendees are deleted. "
        "To keep the past on record, see “Someone who leaves” in the manual's recipes."
    )
    client.delete(f"/users/{ANN}")
    assert read_rows(visit("/bookings?conflicts=true"))[0]["Conflicts"] == "a deleted attendee"


@pytest.mark.usefixtures("book")
def test_new_booking_opens_an_empty_form_under_a_fresh_id(visit, submit):
    url = read_links(visit("/bookings"))["New booking"]

    page, other_page = visit(url), visit(url)

    assert (page.status_code, read_messages(page, "alert"), read_controls(page)) == (200, "", {})
    assert page.request["PATH_INFO"] != other_page.request["PATH_INFO"]
    assert 'data-precondition="If-None-Match"' in page.text
    assert submit(page, title="Talk", attendees=ANN, **hour(9)).status_code == 201


def test_date_of_a_series_is_changed_in_a_new_form_with_its_fields(api_request, book, visit, submit, settings):
    settings.MAIL_URL = "smtp://localhost"
    details = {"title": MARKUP, "place": "x" * 2000, "description": "One\ntwo", "reply_to": RED}
    book("s%3F1", hour(9), **details, **WEEKLY, skipped=["2030-01-21"], invite=[BEN], buffer=5)

    series_page = visit("/bookings/s%3F1")
    form = visit(read_row_links(series_page)[1]["Change this date"])

    assert [row["Time"].split()[1] for row in read_rows(series_page)] == ["7", "14", "21", "28"]
    assert read_controls(form) == details | {
        "attendees": f"{ANN}\n{BEN}",
        "start": "2030-01-14T10:00",
        "end": "2030-01-14T11:00",
        "timezone": "Europe/Berlin",
        "buffer": "5",
        "booking": "s?1",
        "replaces": "2030-01-14",
    }
    assert submit(form, start="2030-01-14 10:30", end="2030-01-14 11:30").status_code == 201
    assert api_request("GET", "/bookings/s%3F1").json()["skipped"] == ["2030-01-14", "2030-01-21"]
    stale_form = visit(read_row_links(series_page)[1]["Change this date"])
    assert "no meeting on this date" in read_messages(stale_form, "alert")


def test_single_booking_leads_to_suggestions_from_its_own_day(book, visit, settings):
    settings.PUBLIC_URLS = {**settings.PUBLIC_URLS, "suggestion-service": "http://suggestions.test"}
    book("a&{1}", hour(22), timezone="Asia/Tokyo", buffer=10)

    [links] = read_row_links(visit("/bookings/a&{1}"))

    assert parse_qs(urlsplit(links["Find another time"]).query) == {
        "attendees": [ANN, BEN],
        "duration": ["60"],
        "buffer": ["10"],
        "timezone": ["Asia/Tokyo"],
        "start": ["2030-01-08"],
        "booking": ["a&{1}"],
        "limit": ["20"],
    }


def test_link_changes_only_the_time_in_the_form_and_saves_nothing(api_request, book, visit):
    stored = book("a", hour(9), timezone="Europe/Berlin").json()

    page = visit("/bookings/a?draft=move&start=2030-07-01T18:00:00%2B09:00&end=2030-07-01T19:00:00%2B09:00&title=x")

    assert read_controls(page) == {
        "title": "Interview",
        "attendees": f"{ANN}\n{BEN}",
        "start": "2030-07-01T11:00",
        "end": "2030-07-01T12:00",
        "timezone": "Europe/Berlin",
    }
    assert 'data-precondition="If-Match"' in page.text
    assert api_request("GET", "/bookings/a").json() == stored


@pytest.mark.parametrize(
    ("url", "status", "message"),
    [
        ("/bookings/canceled?draft=move", 404, "no such booking"),
        ("/bookings/series?draft=move", 400, "Change this date"),
        ("/bookings?draft=new&booking=canceled&replaces=2030-01-07", 404, "no such booking"),
        ("/bookings?draft=new&booking=series&replaces=x", 400, "replaces: "),
        ("/bookings?draft=new&start=x", 400, "start: "),
        ("/bookings?draft=new&timezone=x", 400, "timezone: "),
        ("/bookings?draft=new&attendees[0][email]=x", 400, "Write attendees, without []."),
        ("/bookings/series?draft=skip&date[]=2030-01-07", 400, "Write date, without []."),
        ("/bookings/series?draft=x", 400, "draft: "),
        ("/bookings/series?draft=new", 400, "This id has a booking now"),
    ],
)
def test_link_that_cannot_fill_the_form_is_an_error(book, visit, url, status, message):
    book("series", hour(9), **WEEKLY)

    page = visit(url)

    assert page.status_code == status
    assert message in read_messages(page, "alert")


@pytest.mark.parametrize("path", ["/bookings", "/bookings/a"])
def test_api_clients_have_no_parameter_draft(client, book, path):
    book("a", hour(9))

    assert client.get(path, {"draft": "new"}).json()["errors"][0]["code"] == "unknown"


@pytest.mark.parametrize("method", ["get", "options"])
def test_invalid_id_is_explained_in_words(client, method):
    page = getattr(client, method)("/bookings/Müller 12.1", headers=HTML)

    assert "booking_id: Use up to 100 printable ASCII characters" in page.text
    assert "ErrorDetail" not in page.text
    assert page.status_code == (400 if method == "get" else 200)
