"""Rescheduling a page booking."""

from datetime import UTC, datetime
from typing import Any
from urllib.parse import parse_qs, urlencode, urlsplit

import pytest
import time_machine
from django.test import Client

from tests.support.pages.event_pages import create, save
from tests.support.pages.page_bookings import book, get_busy_times, hours, reschedule
from tests.support.pages.parsing import read_form

ANN, BEN, CLEO = (f"{name}@example.org" for name in ("ann", "ben", "cleo"))
MONDAYS = {"repeat": "weekly", "until": "2030-01-28"}  # 7 January 2030 is a Monday


@pytest.fixture(autouse=True)
def _users(create_user: Any, settings: Any) -> None:
    """Store Ann, Ben and Cleo, who are free on weekdays from 9 to 17."""
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"suggestion-service": "https://find.example.org"}
    for email in (ANN, BEN, CLEO):
        name = email.partition("@")[0].title()
        create_user(email, name=name, timezone="Europe/Berlin", availability=hours("09:00", "17:00"))


def at(day: int, hour: int, length: int = 1) -> dict[str, str]:
    return {
        "start": f"2030-01-{day:02}T{hour:02}:00:00+01:00",
        "end": f"2030-01-{day:02}T{hour + length:02}:00:00+01:00",
    }


def open_suggestion(browser: Client, path: str, **params: Any) -> Any:
    return browser.get(f"{path}/reschedule?{urlencode(params, doseq=True)}")


def confirm(browser: Client, path: str, page: Any, **typed: str) -> Any:
    return browser.post(f"{path}/reschedule", read_form(page) | typed)


def decline_as_ben(path: str, action: str = "people", **fields: str) -> None:
    browser = Client()
    browser.cookies["w2meet_email"] = BEN
    assert browser.post(f"{path}/{action}", fields or {"remove": "Ben", "sure": "remove"}).status_code == 302


def get_search(browser: Client, path: str) -> dict[str, list[str]]:
    return parse_qs(urlsplit(browser.get(f"{path}/reschedule")["Location"]).query)


def test_search_is_for_the_same_attendees_and_those_who_declined(organizer: Client) -> None:
    path = book(organizer, [ANN, BEN, CLEO], **at(9, 10, length=2), buffer=15)
    decline_as_ben(path)

    search = get_search(organizer, path)

    assert (search["attendees"], search["optional_attendees"]) == ([ANN, CLEO], [BEN])
    assert (search["start"], search["end"]) == (["2030-01-07"], ["2030-01-21"])
    assert (search["duration"], search["buffer"], search["reschedule"]) == (["120"], ["15"], [path.rpartition("/")[2]])


@pytest.mark.parametrize(
    ("repeat", "start", "end"),
    [
        ("weekly", "2030-01-07", "2030-02-18"),
        ("fortnightly", "2030-01-07", "2030-02-18"),
        ("monthly", "2030-01-01", "2030-03-01"),
    ],
)
def test_search_for_a_series_covers_its_whole_periods(organizer: Client, repeat: str, start: str, end: str) -> None:
    path = book(organizer, [ANN, BEN], **at(9, 10), repeat=repeat, until="2030-02-13")

    search = get_search(organizer, path)

    assert (search["repeat"], search["start"], search["end"]) == ([repeat], [start], [end])


def test_form_is_shown_if_find_a_time_is_not_available(organizer: Client, settings: Any) -> None:
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"suggestion-service": ""}
    path = book(organizer, [ANN, BEN])

    assert read_form(organizer.get(f"{path}/reschedule"))["begin"] == ["2030-01-07T10:00"]


def test_poll_is_rescheduled_on_its_own_page(organizer: Client) -> None:
    path = create(organizer)

    assert organizer.get(f"{path}/reschedule")["Location"] == f"{path}?another#agree"


def test_suggestion_moves_the_meeting_and_changes_its_length_once_confirmed(
    organizer: Client, api_request: Any
) -> None:
    path = book(organizer, [ANN, BEN])

    page = open_suggestion(organizer, path, **at(8, 14, length=2))
    assert get_busy_times(api_request, BEN) == ["07 09:00"]

    assert [confirm(organizer, path, page).status_code for _ in range(2)] == [302, 302]
    assert api_request("GET", path.replace("event", "events")).json()["slot"] == at(8, 14, length=2)


def test_length_with_a_colon_reaches_the_server_and_is_an_error(organizer):
    path = book(organizer, [ANN, BEN])

    page = confirm(organizer, path, open_suggestion(organizer, path, **at(8, 14)), duration="1:30")

    assert "Enter a whole number" in page.text
    assert '<input type="text" name="duration" value="1:30"' in page.text  # a number input would drop the colon


def test_suggestion_in_the_repeated_hour_keeps_its_offset(
    organizer: Client, create_user: Any, api_request: Any
) -> None:
    always = [{"day": day, "start": "00:00", "end": "24:00"} for day in ("monday", "sunday")]
    create_user("owl@example.org", timezone="Europe/Berlin", availability={"intervals": always})
    path = book(organizer, ["owl@example.org"])
    second = {"start": "2030-10-27T02:15:00+01:00", "end": "2030-10-27T02:45:00+01:00"}

    assert confirm(organizer, path, open_suggestion(organizer, path, **second)).status_code == 302

    assert api_request("GET", path.replace("event", "events")).json()["slot"] == second


@pytest.mark.parametrize(
    ("typed", "status", "message"),
    [
        ({"begin": "2030-01-08T16:00", "duration": "90"}, 409, "Ann and Ben can’t come then"),
        ({"begin": "2020-01-08T10:00"}, 400, "This time has passed."),
        ({"begin": "9999-12-31T23:59"}, 400, "Choose a day and a time."),
        ({"begin": "2030-01-08T10:00", "timezone": "Mars"}, 400, "Choose a day and a time."),
        ({"begin": "2030-01-08T10:00", "duration": "0"}, 400, "greater than or equal to 1"),
    ],
)
def test_errors_are_shown_at_the_form_with_its_input(
    organizer: Client, api_request: Any, typed: dict[str, str], status: int, message: str
) -> None:
    path = book(organizer, [ANN, BEN])

    page = confirm(organizer, path, organizer.get(f"{path}/reschedule?manual"), **typed)

    assert (page.status_code, message in page.text) == (status, True)
    assert {name: read_form(page)[name][0] for name in typed} == typed
    assert get_busy_times(api_request, BEN) == ["07 09:00"]


def test_attendee_who_declined_is_invited_to_a_time_at_which_they_are_free(
    organizer: Client, guest: Client, api_request: Any, receive_emails: Any
) -> None:
    organizer.cookies["w2meet_email"] = ANN
    path = book(organizer, [ANN, BEN, CLEO])
    book(guest, [BEN], **at(8, 10))
    decline_as_ben(path)
    receive_emails()

    assert confirm(organizer, path, reschedule(organizer, path, "2030-01-08T10:00")).status_code == 302
    assert sorted(message["To"] for message, _ in receive_emails()) == [ANN, CLEO]

    page = open_suggestion(organizer, path, **at(9, 10))
    assert "Invited again: Ben" in page.text
    assert confirm(organizer, path, page).status_code == 302
    assert sorted(message["To"] for message, text in receive_emails() if "Wed 9 Jan" in text) == [ANN, BEN, CLEO]
    assert receive_emails() == []
    assert get_busy_times(api_request, BEN) == ["08 09:00", "09 09:00"]


def test_attendee_who_declined_a_series_is_invited_to_the_free_dates(
    organizer: Client, guest: Client, api_request: Any
) -> None:
    path = book(organizer, [ANN, BEN], **MONDAYS)
    book(guest, [BEN], **at(14, 13, length=3))
    decline_as_ben(path)

    assert confirm(organizer, path, open_suggestion(organizer, path, **at(7, 15, length=2))).status_code == 302

    assert get_busy_times(api_request, BEN) == ["07 14:00", "14 12:00", "21 14:00", "28 14:00"]
    assert "Mon 14 Jan" in organizer.get(path).text


def test_declined_date_is_offered_again_at_the_new_time(organizer: Client, api_request: Any) -> None:
    path = book(organizer, [ANN, BEN], **MONDAYS)
    decline_as_ben(path, "absences", person="Ben", miss="2030-01-14")
    assert len(get_busy_times(api_request, BEN)) == 3

    assert reschedule(organizer, path, "2030-01-07T15:00").status_code == 302

    assert get_busy_times(api_request, BEN) == ["07 14:00", "14 14:00", "21 14:00", "28 14:00"]


def test_moving_a_series_onto_busy_dates_needs_a_confirmation_of_these_dates(
    organizer: Client, guest: Client, api_request: Any
) -> None:
    path = book(organizer, [ANN, BEN], **MONDAYS)
    book(guest, [BEN], **at(14, 15), repeat="weekly", until="2030-01-21")

    warning = reschedule(organizer, path, "2030-01-07T15:00")
    assert "On Mon 14 Jan and Mon 21 Jan, Ben isn’t free." in warning.text
    book(guest, [BEN], **at(28, 15))
    second_warning = confirm(organizer, path, warning)

    assert "On Mon 14 Jan, Mon 21 Jan and Mon 28 Jan, Ben isn’t free." in second_warning.text
    assert get_busy_times(api_request, ANN)[0] == "07 09:00"
    assert confirm(organizer, path, second_warning).status_code == 302
    assert get_busy_times(api_request, ANN)[0] == "07 14:00"


def test_moving_a_series_to_a_later_start_names_the_dropped_dates(organizer: Client, api_request: Any) -> None:
    path = book(organizer, [ANN, BEN], **MONDAYS)

    warning = reschedule(organizer, path, "2030-01-21T10:00")

    assert "The series loses Mon 7 Jan and Mon 14 Jan." in warning.text
    assert len(get_busy_times(api_request, ANN)) == 4
    assert confirm(organizer, path, warning).status_code == 302
    assert get_busy_times(api_request, ANN) == ["21 09:00", "28 09:00"]


def test_suggested_series_keeps_skipped_dates(organizer: Client, api_request: Any) -> None:
    path = book(organizer, [ANN, BEN], **MONDAYS, skipped=["2030-01-14"])

    page = open_suggestion(organizer, path, **at(7, 15), until="2030-01-28")

    assert "The series loses" not in page.text
    assert confirm(organizer, path, page).status_code == 302
    assert get_busy_times(api_request, ANN) == ["07 14:00", "21 14:00", "28 14:00"]


def test_restoring_a_date_on_which_someone_is_busy_needs_a_confirmation(
    organizer: Client, guest: Client, api_request: Any
) -> None:
    path = book(organizer, [ANN, BEN], **MONDAYS, skipped=["2030-01-14", "2030-01-21"])
    book(guest, [BEN], **at(14, 10))
    form = read_form(organizer.get(path))

    assert organizer.post(f"{path}/slot", form | {"hold": "2030-01-21"}).status_code == 302
    warning = organizer.post(f"{path}/slot", form | {"hold": "2030-01-14"})

    assert "On Mon 14 Jan, Ben isn’t free." in warning.text
    assert len(get_busy_times(api_request, ANN)) == 3
    assert organizer.post(f"{path}/slot", read_form(warning)).status_code == 302
    assert len(get_busy_times(api_request, ANN)) == 4


def test_series_that_has_begun_still_checks_who_is_invited(organizer: Client, create_user: Any) -> None:
    create_user("never@example.org", name="Never")
    path = book(organizer, [ANN, BEN], **MONDAYS)
    form = read_form(organizer.get(path))

    with time_machine.travel(datetime(2030, 1, 15, tzinfo=UTC)):
        assert organizer.post(f"{path}/invite", form | {"email": "never@example.org"}).status_code == 409
        assert organizer.post(f"{path}/invite", form | {"email": CLEO}).status_code == 302
        assert reschedule(organizer, path, "2030-01-07T22:00").status_code == 409


def test_series_of_a_poll_names_busy_and_dropped_dates(organizer: Client, guest: Client) -> None:
    path = create(organizer, kind="weekdays", weekdays=["monday"])
    save(organizer, path, "", week=BEN)
    with time_machine.travel(datetime(2030, 1, 1, tzinfo=UTC)):
        book(guest, [BEN], **at(14, 10))
        form = read_form(organizer.get(path)) | MONDAYS | {"timezone": "Europe/Berlin"}
        first = at(7, 10)
        assert (
            organizer.post(f"{path}/slot", form | {"slot": f"{first['start']}/{first['end']}/2030-01-14"}).status_code
            == 302
        )

        restore = organizer.post(f"{path}/slot", form | {"hold": "2030-01-14"})
        move = organizer.post(f"{path}/slot", form | {"begin": "2030-01-21T10:00"})

    assert "On Mon 14 Jan, Ben isn’t free." in restore.text
    assert "The series loses Mon 7 Jan." in move.text
