"""The option `transparent`: events that are marked as free, such as public holidays, can count as busy."""

from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.api.problems import get_field_errors
from tests.support.api.stub_server import StubServer, respond_with
from tests.support.calendars import calendar_files
from tests.support.calendars.calendar_api import (
    WORK,
    busy,
    calendar,
    event,
    get_work_calendar,
    interval,
    put,
    sync_again,
    sync_due,
)
from tests.support.calendars.calendar_files import NINE, NINE_IS_BUSY, read_busy

TRANSPARENT = "TRANSP:TRANSPARENT"
FREE_IN_OUTLOOK = (TRANSPARENT, "X-MICROSOFT-CDO-BUSYSTATUS:FREE")


@pytest.mark.parametrize(
    ("lines", "is_busy"),
    [
        ([TRANSPARENT], True),
        (["X-MICROSOFT-CDO-BUSYSTATUS:FREE"], True),
        ([TRANSPARENT, "X-MICROSOFT-CDO-BUSYSTATUS:FREE"], True),
        ([TRANSPARENT, "X-MICROSOFT-CDO-BUSYSTATUS:WORKINGELSEWHERE"], False),
        ([TRANSPARENT, "STATUS:CANCELLED"], False),
        ([TRANSPARENT, "ATTENDEE;PARTSTAT=DECLINED:mailto:ann@example.org"], False),
        ([*FREE_IN_OUTLOOK, "SUMMARY:Declined: Planning"], False),
        ([*FREE_IN_OUTLOOK, "SUMMARY;LANGUAGE=de-DE:Abgelehnt: Planung"], False),
        ([*FREE_IN_OUTLOOK, "SUMMARY:Refusé\N{NO-BREAK SPACE}: Planification"], False),
        ([*FREE_IN_OUTLOOK, "SUMMARY:Rechazada: Planificación"], False),
        ([*FREE_IN_OUTLOOK, "SUMMARY:Declined offers: a review"], True),
        ([*FREE_IN_OUTLOOK, "SUMMARY:Holiday", "DESCRIPTION:Declined: nothing"], True),
    ],
)
def test_free_events_count_unless_canceled_or_declined(lines: list[str], is_busy: bool) -> None:
    content = calendar_files.calendar(calendar_files.event(NINE, *lines))

    assert read_busy(content) == ([], 0)
    assert read_busy(content, transparent_is_busy=True) == ([NINE_IS_BUSY] if is_busy else [], 0)


def test_title_does_not_free_a_busy_event() -> None:
    event = calendar_files.event(NINE, "X-MICROSOFT-CDO-BUSYSTATUS:BUSY", "SUMMARY:Declined: Planning")

    assert read_busy(calendar_files.calendar(event), transparent_is_busy=True) == ([NINE_IS_BUSY], 0)


def test_one_date_of_a_series_can_be_declined_in_outlook() -> None:
    content = calendar_files.calendar(
        calendar_files.event(NINE, "RRULE:FREQ=DAILY;COUNT=2"),
        calendar_files.event(
            "RECURRENCE-ID:20261124T080000Z", "DURATION:PT1H", *FREE_IN_OUTLOOK, "SUMMARY:Declined: A"
        ),
    )

    assert read_busy(content, transparent_is_busy=True) == ([NINE_IS_BUSY], 0)


def test_canceled_occurrence_stays_free_when_the_reduced_file_is_parsed_again() -> None:
    content = calendar_files.calendar(
        calendar_files.event(NINE, TRANSPARENT, "RRULE:FREQ=DAILY;COUNT=2"),
        calendar_files.event("RECURRENCE-ID:20261124T080000Z", "DURATION:PT1H", "STATUS:CANCELLED"),
    )

    assert read_busy(content, transparent_is_busy=True) == ([NINE_IS_BUSY], 0)


@pytest.mark.usefixtures("calendar_keys", "ann")
def test_holiday_feed_blocks_time_until_the_option_is_reset(client: APIClient) -> None:
    with StubServer() as server:
        server.behave = respond_with(calendar(event(0, 1, TRANSPARENT)), "200 OK", "text/calendar")

        put(client, WORK, {"kind": "feed", "url": server.url, "transparent": "busy"})
        sync_due()
        assert (get_work_calendar(client)["transparent"], busy(client)) == ("busy", [interval(0, 1)])

        assert put(client, WORK, get_work_calendar(client) | {"transparent": "free"}).status_code == 202
        sync_due()
        assert (get_work_calendar(client)["transparent"], busy(client)) == ("free", [])


@pytest.mark.usefixtures("ann")
@pytest.mark.parametrize("body", [{"kind": "google"}, {"kind": "busy", "intervals": []}])
def test_kinds_without_free_events_reject_the_option(client: APIClient, body: dict[str, Any]) -> None:
    response = put(client, WORK, body | {"transparent": "busy"})

    assert get_field_errors(response) == [("transparent", "unsupported")]


@pytest.mark.usefixtures("ann")
def test_option_of_an_upload_cannot_be_changed(client: APIClient) -> None:
    upload = put(client, WORK, calendar(event(0, 1))).json()

    assert get_field_errors(put(client, WORK, upload | {"transparent": "busy"})) == [("transparent", "unsupported")]


@pytest.mark.usefixtures("ann")
@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ("", [interval(2, 3)]),
        ("transparent=busy", [interval(0, 1), interval(2, 3)]),
        ("transparent=busy&tentative=free", [interval(0, 1)]),
    ],
)
def test_upload_takes_its_options_from_the_url(client, query, expected):
    put(client, f"{WORK}?{query}", calendar(event(0, 1, TRANSPARENT), event(2, 3, "STATUS:TENTATIVE")))
    sync_due()
    assert busy(client) == expected

    sync_again(client)  # from the reduced file

    assert busy(client) == expected


@pytest.mark.usefixtures("ann")
@pytest.mark.parametrize(
    ("query", "body", "error"),
    [
        ("transparent=yes", calendar(), ("transparent", "invalid_choice")),
        ("owner=a@example.org", calendar(), ("owner", "unknown")),
        ("tentative=free", {"kind": "busy", "intervals": []}, ("tentative", "unknown")),
    ],
    ids=["value", "name", "JSON"],
)
def test_wrong_option_in_the_url_stores_nothing(client, query, body, error):
    assert get_field_errors(put(client, f"{WORK}?{query}", body)) == [error]
    assert client.get(WORK).status_code == 404
