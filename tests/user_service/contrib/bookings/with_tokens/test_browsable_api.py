"""The browsable API offers only the ways to book that a token allows, and shows no more than the JSON."""

import pytest

from tests.support.access.tokens import ANN, BOB
from tests.support.meetings.events import hour
from tests.support.pages.browsable import (
    HTML,
    read_controls,
    read_delete_question,
    read_links,
    read_row_links,
    read_rows,
)

SERIES = {"title": "Secret", "attendees": [ANN, BOB], **hour(9), "repeat": "weekly", "until": "2030-01-14"}


@pytest.fixture
def visit(client):
    return lambda url, token: client.get(url, headers={**HTML, "Authorization": f"Bearer {token}"}, follow=True)


@pytest.fixture
def clerk(create_token, ann, bob):
    return create_token(ANN, "bookings", "freebusy:read:all")


@pytest.fixture
def series(api_request, root, clerk):
    assert api_request("PUT", "/bookings/s", root, {**SERIES, "timezone": "UTC", "if_free": False}).status_code == 201


def test_token_that_may_book_but_not_list_everyone_reaches_the_form(visit, clerk):
    page = visit("/bookings?conflicts=true", clerk)

    form = visit(read_links(page)["New booking"], clerk)

    assert (page.status_code, form.status_code, read_controls(form)) == (403, 200, {})


@pytest.mark.usefixtures("ann")
@pytest.mark.parametrize("scope", ["self", "bookings:read"])
def test_caller_who_may_not_book_gets_no_form(visit, create_token, scope):
    token = create_token(ANN, scope, "freebusy:read:all", "users:read")

    assert "New booking" not in read_links(visit("/bookings", token))
    assert visit("/bookings?draft=new", token).status_code == 403


@pytest.mark.parametrize("url", ["/bookings", "/bookings?draft=new"])
@pytest.mark.parametrize("credentials", [{}, {"Authorization": "Bearer x"}])
def test_visitor_is_asked_to_log_in(client, url, credentials):
    page = client.get(url, headers=HTML | credentials, follow=True)

    assert (page.status_code, "New booking" in read_links(page)) == (401, False)


@pytest.mark.usefixtures("series")
def test_series_of_another_user_offers_no_change(visit, root, clerk):
    url = read_row_links(visit("/bookings/s", root))[0]["Change this date"]

    assert read_row_links(visit("/bookings/s", clerk)) == [{}, {}]
    assert visit(url, clerk).status_code == 403


@pytest.mark.usefixtures("series")
def test_hidden_booking_is_in_no_table_and_no_form(api_request, visit, bob, clerk, create_user, create_token):
    create_user("eve@example.org")
    eve = create_token("eve@example.org", "bookings", "freebusy:read:all")
    api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "nobody"})

    meetings = visit(f"/users/{ANN}/meetings", eve)
    form = visit("/bookings?draft=new&booking=s&replaces=2030-01-14", eve)

    assert (read_rows(meetings)[0]["Title"], form.status_code) == ("(hidden)", 403)
    assert "Secret" not in meetings.text + form.text


def test_hidden_replacement_is_in_no_row_and_no_count(api_request, visit, root, bob, clerk):
    series = {**SERIES, "attendees": [ANN], "timezone": "UTC", "if_free": False}
    replacement = {"title": "Therapy", "attendees": [BOB], **hour(12), "booking": "s", "replaces": "2030-01-14"}
    assert api_request("PUT", "/bookings/s", clerk, series).status_code == 201
    assert api_request("PUT", "/bookings/hidden", root, {**replacement, "if_free": False}).status_code == 201
    api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "nobody"})

    page, full_page = visit("/bookings/s", clerk), visit("/bookings/s", root)

    assert [len(read_rows(each)) for each in (page, full_page)] == [1, 2]
    assert ["replacement" in read_delete_question(each) for each in (page, full_page)] == [False, True]
    assert "/bookings/hidden" not in page.text
