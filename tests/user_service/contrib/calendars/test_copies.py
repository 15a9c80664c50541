"""A meeting's own copy in an attendee's calendar is no conflict, but other busy time during the meeting is."""

import io
import json
import zipfile
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime, timedelta
from typing import Any
from urllib.parse import urlencode
from uuid import uuid4

import django_redis
import pytest
import time_machine
from django.test import Client
from rest_framework.test import APIClient

from common.clock import current_minute
from common.domain.intervals import pack
from common.ical.files import build_uid
from tests.support.api.stub_server import StubServer, respond_with
from tests.support.calendars import calendar_providers as dav
from tests.support.calendars.calendar_api import CALENDARS, WORK, busy, connect, put, sync_again, sync_due
from tests.support.calendars.calendar_files import calendar, event, format_interval, minutes
from tests.support.calendars.oauth_calendars import CLIENT, Google, Microsoft
from tests.support.meetings.events import ANN, BEN, MONDAY, hour
from tests.support.pages import page_bookings
from tests.support.pages.parsing import read_form
from user_service.store import keys

pytestmark = pytest.mark.usefixtures("calendar_keys", "book")
COPY, ABSENCE = "10:00/11:00", "08:00/18:00"
DAY = "2030-01-07"
DAY_BEFORE = "2030-01-06 10:00/2030-01-07 10:00"


@pytest.fixture(autouse=True)
def clock() -> Iterator[Any]:
    """Freeze time shortly before the meetings, so that syncs cover them."""
    with time_machine.travel(datetime(2030, 1, 2, 12, tzinfo=UTC), tick=False) as stopped:
        yield stopped


@pytest.fixture
def booked(book: Any) -> None:
    assert book("interview", hour(10)).status_code == 201


@pytest.fixture
def feed() -> Iterator[StubServer]:
    with StubServer() as server:
        yield server


def with_date(times: str) -> str:
    return times if " " in times else f"{DAY} {times}"


def to_datetimes(times: str) -> list[datetime]:
    return [datetime.fromtimestamp(minute * 60, UTC) for minute in minutes(with_date(times))]


def vevent(times: str, *lines: str, uid: str | None = None) -> str:
    start, end = (f"{bound:%Y%m%dT%H%M%SZ}" for bound in to_datetimes(times))
    return event(f"DTSTART:{start}", f"DTEND:{end}", *lines, uid=times if uid is None else uid)


def vfreebusy(times: str) -> str:
    period = "/".join(f"{bound:%Y%m%dT%H%M%SZ}" for bound in to_datetimes(times))
    return f"BEGIN:VFREEBUSY\nFREEBUSY:{period}\nEND:VFREEBUSY\n"


EARLIER = vevent("2029-06-04 10:00/11:00", uid=build_uid("earlier"))


def upload(client: APIClient, *components: str, name: str = "work", is_export: bool = True) -> None:
    """Upload a file. The export of Ann's own calendar also has an earlier meeting of W2Meet."""
    earlier = [EARLIER] if is_export else []
    assert put(client, f"{CALENDARS}/{name}", calendar(*components, *earlier)).status_code == 202
    sync_due()


def push(client: APIClient, *times: str, more: Sequence[dict[str, str]] = ()) -> None:
    intervals = [{"start": start.isoformat(), "end": end.isoformat()} for start, end in map(to_datetimes, times)]
    body = {"kind": "busy", "intervals": [*intervals, *more]}
    assert put(client, f"{CALENDARS}/pushed", body).status_code in (200, 201)


def serve_caldav(server: dav.Nextcloud, **components_by_calendar: Sequence[str]) -> dict[str, str]:
    """Replace the calendars of the account, and return the body that adds it."""
    home = "/remote.php/dav/calendars/ann@example.org/"
    listed = []
    for name, components in components_by_calendar.items():
        path = f"{home}{name}/"
        listed.append(dav.response(path, dav.calendar(version=f"v{len(components)}")))
        data = f"<C:calendar-data>{calendar(*components).decode()}</C:calendar-data>"
        server.routes[f"REPORT {path}"] = dav.multistatus(dav.response(f"{path}1.ics", data))
    server.routes[f"PROPFIND {home}"] = dav.multistatus(*listed)
    return {"kind": "caldav", "url": server.url, "username": dav.USERNAME, "password": dav.PASSWORD}


def query(client: APIClient) -> list[str]:
    """Return when Ann is busy in January, according to a query that names the booking."""
    start, end = minutes("2030-01-03 00:00/2030-02-01 00:00")
    body = {"emails": [ANN], "start": start, "end": end, "booking": "interview"}
    intervals = client.post("/users/availability/query", body, format="json").json().get("busy", {}).get(ANN, [])
    return [format_interval(interval).removeprefix(f"{DAY} ") for interval in intervals]


def edit_record(**fields: Any) -> None:
    """Change stored fields of Ann's calendar as release 1.8 does, which keeps those that it does not know."""
    redis = django_redis.get_redis_connection()
    redis.hset(keys.calendars(ANN), "work", json.dumps(json.loads(redis.hget(keys.calendars(ANN), "work")) | fields))


def drop_appointments() -> None:
    """Store Ann's calendar as if only release 1.8 had ever synced it."""
    redis = django_redis.get_redis_connection()
    record = json.loads(redis.hget(keys.calendars(ANN), "work"))
    record.pop("appointments", None)
    redis.hset(keys.calendars(ANN), "work", json.dumps(record))


CASES = {
    "a copy": ([COPY], []),
    "an absence": ([ABSENCE], [ABSENCE]),
    "a copy in an absence": ([COPY, ABSENCE], [ABSENCE]),
    "a longer appointment with the same start": (["10:00/12:00"], ["10:00/12:00"]),
    "two appointments that fill the meeting": (["10:00/10:30", "10:30/11:00"], [COPY]),
    "a copy between two touching meetings": (["09:00/10:00", COPY, "11:00/12:00"], ["09:00/10:00", "11:00/12:00"]),
    "a copy that overlaps an appointment": ([COPY, "10:30/11:30"], ["10:30/11:30"]),
    "a copy around an appointment": ([COPY, "10:15/10:45"], ["10:15/10:45"]),
    "a copy that touches a whole day": ([DAY_BEFORE, COPY], [DAY_BEFORE]),
}


@pytest.mark.usefixtures("booked")
@pytest.mark.parametrize(("appointments", "expected"), CASES.values(), ids=CASES)
def test_only_an_appointment_with_the_meetings_times_is_its_copy(
    client: APIClient, appointments: list[str], expected: list[str]
) -> None:
    upload(client, *map(vevent, appointments))

    assert query(client) == expected


def list_reasons(client):
    [booking] = client.get("/bookings?conflicts=true").json()["results"]
    return [conflict["because"] for conflict in booking["conflicts"]]


@pytest.mark.usefixtures("booked")
def test_lecture_in_a_timetable_is_no_copy(client, book):
    upload(client, vevent(COPY, "URL:https://example.org/event/lecture", uid=str(uuid4())), is_export=False)

    assert (query(client), list_reasons(client)) == ([COPY], ["calendar"])
    sync_again(client)  # of the reduced file
    assert book("interview", hour(14)).status_code == 200
    assert book("interview", hour(10)).status_code == 409


@pytest.mark.usefixtures("booked")
@pytest.mark.parametrize(
    "copy",
    [
        pytest.param(vevent(COPY, uid=build_uid("copy")), id="UID"),
        pytest.param(vevent(COPY, uid=build_uid("copy").upper()), id="UID in upper case"),
        pytest.param(vevent(COPY, "DESCRIPTION:https://w2.test/event/7k2m9x4q", " v8b3n6td"), id="folded link"),
        pytest.param(vfreebusy(COPY), id="VFREEBUSY"),
    ],
)
def test_upload_with_a_sign_of_w2meet_can_hold_a_copy(client, copy):
    upload(client, vevent(COPY), is_export=False)  # the file that it replaces

    upload(client, copy, is_export=False)
    sync_again(client)  # of the reduced file, which has lost the sign

    assert (query(client), list_reasons(client)) == ([], [])


@pytest.mark.usefixtures("booked")
def test_imported_file_of_a_booking_is_its_copy(client):
    assert put(client, WORK, client.get("/bookings/interview?format=ics").content).status_code == 202
    sync_due()

    assert list_reasons(client) == []


@pytest.mark.usefixtures("booked")
def test_timetable_holds_no_copy_until_a_feed_replaces_it(client, feed):
    upload(client, vevent(COPY), is_export=False)
    put(client, WORK, calendar(vevent(COPY)))
    assert query(client) == [COPY]  # before the worker has read it
    feed.behave = respond_with(calendar(vevent(COPY)), "200 OK", "text/calendar")

    put(client, WORK, {"kind": "feed", "url": feed.url})
    sync_due()

    assert query(client) == []


@pytest.mark.usefixtures("booked")
@pytest.mark.parametrize("fields", [{}, {"digest": ""}], ids=["2.1", "1.10"])
def test_upload_that_an_earlier_release_has_reduced_can_hold_a_copy(client, fields):
    upload(client, vevent(COPY))
    edit_record(**fields)

    sync_again(client)

    assert query(client) == []


FEBRUARY = {"start": "2030-02-11", "end": "2030-02-12"}


@pytest.mark.usefixtures("booked")
@pytest.mark.parametrize("more", [[], [FEBRUARY]], ids=["times", "times and dates"])
@pytest.mark.parametrize(("appointments", "expected"), [*CASES.values(), ([COPY, COPY], [COPY])], ids=[*CASES, "two"])
def test_pushed_intervals_are_appointments(client, appointments, expected, more):
    push(client, *appointments, more=more)

    assert query(client) == expected


def move_to(client, timezone):
    assert client.patch(f"/users/{ANN}", {"timezone": timezone}, format="json").status_code == 200
    sync_due()


@pytest.mark.usefixtures("booked")
def test_pushed_half_day_stays_a_conflict_in_another_time_zone(client):
    push(client, more=[{"start": DAY, "end": f"{DAY}T12:00:00Z"}])

    move_to(client, "America/New_York")

    assert query(client) == ["05:00/12:00"]


@pytest.mark.usefixtures("booked")
def test_time_that_release_2_0_has_merged_does_not_become_an_appointment(client):
    push(client, "09:00/11:00", more=[FEBRUARY])
    redis = django_redis.get_redis_connection()
    record = json.loads(redis.hget(keys.calendars(ANN), "pushed"))
    del record["appointments"]
    redis.hset(keys.calendars(ANN), "pushed", json.dumps(record))

    move_to(client, "America/New_York")

    assert query(client) == ["09:00/10:00"]


def upload_archive(client, *files):
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for number, file in enumerate(files):
            archive.writestr(f"{number}.ics", file)
    assert client.generic("PUT", WORK, content.getvalue(), "text/calendar").status_code == 202
    sync_due()


# The UIDs of two appointments at the time of the meeting, and what remains busy.
two_appointments = pytest.mark.parametrize(
    ("uids", "expected"), [(("copy", "dentist"), [COPY]), (("copy", "copy"), [])], ids=["two UIDs", "one UID"]
)


@pytest.mark.usefixtures("booked")
@two_appointments
def test_only_one_appointment_of_a_file_is_the_copy(client, book, uids, expected):
    upload(client, *(vevent(COPY, uid=uid) for uid in uids))

    assert query(client) == expected
    assert book("again", hour(10), booking="interview").status_code == (409 if expected else 201)


@pytest.mark.usefixtures("booked")
@two_appointments
def test_only_one_appointment_of_an_archive_is_the_copy(client, uids, expected):
    work, home = (
        calendar(vevent(COPY, uid=uids[0])),
        calendar(vevent("14:00/15:00"), vevent(COPY, uid=uids[1]), EARLIER),
    )
    upload_archive(client, work, home)
    assert query(client) == [*expected, "14:00/15:00"]

    sync_again(client)  # from the reduced file

    assert query(client) == [*expected, "14:00/15:00"]


@pytest.mark.usefixtures("booked")
def test_appointments_without_a_uid_differ(client):
    file = calendar(vevent(COPY, uid=""), EARLIER)

    upload_archive(client, file, file)

    assert query(client) == [COPY]


@pytest.mark.usefixtures("booked")
@two_appointments
def test_only_one_appointment_of_a_caldav_account_is_the_copy(client, uids, expected):
    work, home = ([vevent(COPY, uid=uid)] for uid in uids)
    with dav.Nextcloud() as server:
        put(client, WORK, serve_caldav(server, work=work, home=home))
        sync_due()
        assert query(client) == expected
        serve_caldav(server, work=[vevent("14:00/15:00"), *work], home=home)

        sync_again(client)  # the unchanged calendar is not fetched

    assert query(client) == [*expected, "14:00/15:00"]


@pytest.mark.usefixtures("booked")
@two_appointments
def test_only_one_appointment_of_a_microsoft_account_is_the_copy(client, settings, uids, expected):
    settings.MICROSOFT_CLIENT_ID, settings.MICROSOFT_CLIENT_SECRET = CLIENT["client_id"], CLIENT["client_secret"]
    with Microsoft() as microsoft:
        settings.MICROSOFT_URL = microsoft.url
        for uid in uids:
            microsoft.add(*to_datetimes(COPY), iCalUId=uid)

        connect(client, microsoft)

    assert query(client) == expected


def test_appointment_at_the_hour_of_one_date_of_a_series_is_a_conflict(client, book):
    series = {"repeat": "weekly", "until": "2030-01-21", "timezone": "UTC"}
    assert book("interview", hour(10), **series).status_code == 201

    upload(client, vevent(COPY, "RRULE:FREQ=WEEKLY;COUNT=3"), vevent(f"2030-01-14 {COPY}"))

    assert book("again", hour(10), booking="interview", **series).json()["absences"] == {ANN: ["2030-01-14"]}


@pytest.mark.usefixtures("booked")
def test_vacated_time_hides_only_one_appointment(client, book):
    upload(client, vevent(COPY), vevent(COPY, uid="dentist"))

    assert book("interview", hour(14)).status_code == 200

    assert query(client) == [COPY]


@pytest.mark.usefixtures("booked")
def test_appointment_at_the_former_time_is_a_copy_until_the_next_sync(client, book, clock):
    upload(client, vevent(COPY))
    assert book("interview", hour(14)).status_code == 200
    assert query(client) == []
    clock.shift(timedelta(minutes=5))

    sync_again(client)

    assert query(client) == [COPY]


@pytest.mark.usefixtures("booked")
def test_travel_to_a_copy_stays_busy(client: APIClient) -> None:
    upload(client, vevent(COPY, "X-APPLE-TRAVEL-DURATION;VALUE=DURATION:PT30M"))

    assert query(client) == ["09:30/10:00"]


def test_busy_times_stay_merged(client: APIClient) -> None:
    upload(client, *map(vevent, ["09:00/10:00", COPY, "10:30/12:00"]))

    assert busy(client) == [hour(9, 12)]
    assert client.get(WORK).json()["busy_count"] == 1


def test_absence_on_one_date_of_a_series_is_a_conflict(client: APIClient, book: Any) -> None:
    series = {"repeat": "weekly", "until": "2030-01-21", "timezone": "UTC"}
    assert book("interview", hour(10), **series).status_code == 201

    upload(client, vevent(COPY, "RRULE:FREQ=WEEKLY;COUNT=3"), vevent(f"2030-01-14 {ABSENCE}"))

    assert query(client) == [f"2030-01-14 {ABSENCE}"]
    assert book("again", hour(10), booking="interview", **series).json()["absences"] == {ANN: ["2030-01-14"]}


def test_copy_does_not_include_the_buffer(client: APIClient, book: Any) -> None:
    assert book("interview", hour(10), buffer=15).status_code == 201

    upload(client, vevent("09:45/11:15"))
    assert query(client) == ["09:45/11:15"]

    upload(client, vevent(COPY))
    assert query(client) == []


@pytest.mark.usefixtures("booked")
@pytest.mark.parametrize(("others", "status"), [([], 200), (["10:45/11:00"], 409)])
def test_buffer_may_overlap_a_vacated_copy_but_no_appointment(
    client: APIClient, book: Any, others: list[str], status: int
) -> None:
    upload(client, *map(vevent, [COPY, *others]))
    assert book("interview", hour(14)).status_code == 200

    assert book("interview", hour(11), buffer=30).status_code == status


@pytest.mark.usefixtures("booked")
def test_vacated_time_hides_only_the_copy(client: APIClient, book: Any) -> None:
    upload(client, vevent(COPY), vevent("10:30/12:00"))

    assert book("interview", hour(14)).status_code == 200

    assert query(client) == ["10:30/12:00"]


@pytest.mark.usefixtures("booked")
def test_copy_that_lags_behind_a_shortened_meeting_is_no_conflict(client: APIClient, book: Any, clock: Any) -> None:
    assert book("interview", hour(10) | {"end": f"{DAY}T10:30:00Z"}).status_code == 200
    clock.shift(timedelta(minutes=5))

    upload(client, vevent(COPY))

    assert query(client) == ["10:30/11:00"]


@pytest.mark.usefixtures("booked")
def test_copy_in_one_calendar_hides_nothing_in_another(client: APIClient) -> None:
    upload(client, vevent(COPY))
    upload(client, vevent(COPY), vevent("10:45/12:00"), name="home")
    push(client, "10:00/10:15")

    assert query(client) == ["10:00/10:15", "10:45/12:00"]


@pytest.mark.usefixtures("booked")
def test_merged_time_that_covers_the_meeting_is_taken_for_its_copy(client: APIClient) -> None:
    upload(client, vfreebusy("09:00/12:00"))

    assert query(client) == ["09:00/10:00", "11:00/12:00"]


@pytest.mark.usefixtures("booked")
def test_only_microsoft_has_appointments_and_google_has_merged_time(client: APIClient, settings: Any) -> None:
    for name in ("GOOGLE", "MICROSOFT"):
        setattr(settings, f"{name}_CLIENT_ID", CLIENT["client_id"])
        setattr(settings, f"{name}_CLIENT_SECRET", CLIENT["client_secret"])
    with Google() as google, Microsoft() as microsoft:
        settings.GOOGLE_URL, settings.MICROSOFT_URL = google.url, microsoft.url
        start, end = to_datetimes("10:00/12:00")
        google.busy["primary"] = [(start, end)]
        for times in (COPY, "10:30/12:00", "14:00/14:00"):
            start, end = to_datetimes(times)
            microsoft.add(start, end)

        connect(client, google)
        assert query(client) == ["11:00/12:00"]
        assert client.delete(WORK).status_code == 204
        connect(client, microsoft)
        assert query(client) == ["10:30/12:00"]


@pytest.mark.usefixtures("booked")
def test_caldav_keeps_the_appointments_of_an_unchanged_calendar(client: APIClient) -> None:
    with dav.Nextcloud() as server:
        put(client, WORK, serve_caldav(server, work=[vevent(COPY)], home=[vevent("10:15/10:45")]))
        sync_due()
        serve_caldav(server, work=[vevent(COPY), vevent("11:00/12:00")], home=[vevent("10:15/10:45")])
        server.received.clear()

        sync_again(client)

        assert {line.split("/")[-2] for line in server.requested if line.startswith("REPORT")} == {"work"}
    assert query(client) == ["10:15/10:45", "11:00/12:00"]


@pytest.mark.usefixtures("booked")
@pytest.mark.parametrize("kind", ["feed", "caldav"])
def test_unchanged_source_gets_appointments_at_its_first_sync_after_the_upgrade(
    client: APIClient, feed: StubServer, kind: str
) -> None:
    feed.behave = respond_with(calendar(vevent(ABSENCE)), "200 OK", "text/calendar")
    with dav.Nextcloud() as server:
        sources = {"feed": {"kind": "feed", "url": feed.url}, "caldav": serve_caldav(server, work=[vevent(ABSENCE)])}
        put(client, WORK, sources[kind])
        sync_due()
        drop_appointments()
        assert query(client) == ["08:00/10:00", "11:00/18:00"]

        sync_again(client)

    assert query(client) == [ABSENCE]


@pytest.mark.usefixtures("booked")
@pytest.mark.parametrize("changed", ["busy", "as_of"])
def test_appointments_are_outdated_after_a_sync_by_an_earlier_release(client: APIClient, changed: str) -> None:
    upload(client, vevent("10:00/10:30"), vevent("10:30/11:00"))
    assert query(client) == [COPY]

    synced = {"busy": pack([minutes(with_date(COPY)), minutes("2030-03-01 10:00/11:00")]), "as_of": 1}
    edit_record(**{changed: synced[changed]})

    assert query(client) == []


@pytest.mark.usefixtures("booked")
def test_failing_calendar_of_an_account_does_not_bring_back_outdated_appointments(client: APIClient) -> None:
    with dav.Nextcloud() as server:
        put(client, WORK, serve_caldav(server, work=[vevent("10:00/10:30"), vevent("10:30/11:00")], home=[]))
        sync_due()
        edit_record(as_of=current_minute() - 1)
        del server.routes["REPORT /remote.php/dav/calendars/ann@example.org/work/"]

        assert sync_again(client)["missing"]

    assert (busy(client), query(client)) == ([hour(10)], [])


@pytest.mark.usefixtures("booked")
def test_replaced_calendar_keeps_its_appointments_until_it_is_synced(client: APIClient) -> None:
    upload(client, vevent(ABSENCE))

    assert put(client, WORK, calendar()).status_code == 202

    assert query(client) == [ABSENCE]


def test_query_with_an_event_reports_an_absence(
    client: APIClient, api_request: Any, create_event: Any, join: Any
) -> None:
    poll = create_event(**MONDAY)
    join(poll, "Ann", is_new=False)
    api_request("PUT", f"{poll.path}/slot", hour(10), poll.key)
    body = {"event": poll.path.removeprefix("/events/"), **hour(10)}

    upload(client, vevent(COPY))
    assert api_request("POST", "/events/query", body).json()["busy"] == {"Ann": []}

    upload(client, vevent(COPY), vevent(ABSENCE))
    assert api_request("POST", "/events/query", body).json()["busy"] == {"Ann": [list(minutes(with_date(COPY)))]}


def test_page_shows_an_absence_and_rescheduling_checks_it(client: APIClient, organizer: Client) -> None:
    path = page_bookings.book(organizer, [ANN, BEN], **hour(10, 12))

    upload(client, vevent("10:00/12:00"))
    assert 'id="conflicts"' not in organizer.get(path).text

    upload(client, vevent("10:00/12:00"), vevent("08:00/12:00"))
    assert 'id="conflicts"' in organizer.get(path).text

    for slot, status in ((hour(14), 302), (hour(10, 12), 409)):
        form = read_form(organizer.get(f"{path}/reschedule?{urlencode(slot)}"))
        assert organizer.post(f"{path}/reschedule", form).status_code == status
