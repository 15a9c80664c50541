"""The stored form of appointments."""

from datetime import UTC, datetime, timedelta

from hypothesis import given
from hypothesis import strategies as st

from common.domain.intervals import FOREVER, Interval, clip, merge, pack
from tests.support.calendars.calendar_files import END, calendar, event
from tests.support.calendars.calendar_reader import sync_file
from tests.support.calendars.work_calendar import build_work_calendar
from user_service.contrib.calendars.appointments import (
    MAX_APPOINTMENTS,
    list_times,
    pack_appointments,
    pack_with_uids,
    unpack_appointments,
    unpack_with_uids,
)

INTERVALS = st.builds(lambda start, length: (start, start + length), st.integers(0, 60), st.integers(1, 12))


@given(st.lists(INTERVALS, max_size=12), st.lists(INTERVALS, max_size=3), INTERVALS)
def test_unpacking_returns_the_appointments_of_the_overlapping_busy_intervals(
    appointments: list[Interval], periods: list[Interval], during: Interval
) -> None:
    busy = merge([*appointments, *periods])
    overlapping = [interval for interval in busy if clip([interval], *during)]

    unpacked = unpack_appointments(pack_appointments(appointments, busy), busy, [during])

    assert list(unpacked) == sorted(appointment for appointment in appointments if clip(overlapping, *appointment))


@given(st.sets(st.builds(lambda times, uid: (*times, uid), INTERVALS, st.sampled_from(["a", "b", None]))))
def test_uids_are_stored_where_a_reader_of_times_ignores_them(appointments):
    times = sorted((start, end) for start, end, _ in appointments)
    busy = merge(times)

    packed = pack_with_uids(appointments, busy)

    assert set(unpack_with_uids(packed, busy)) == appointments
    assert list(unpack_appointments(packed, busy, busy)) == times


def test_appointment_that_release_1_9_stored_may_have_any_uid():
    stored = unpack_with_uids("eNqLjjbQMTTQAcLYWAASzALm", ((10, 30),))

    assert stored == [(10, 20, None), (20, 30, None)]
    assert list_times([*stored, (10, 20, "a")]) == [(10, 20), (20, 30)]


def test_appointments_of_a_work_calendar_add_less_than_a_fifth_to_its_busy_times() -> None:
    last_start = datetime.fromisoformat(END).replace(tzinfo=UTC) - timedelta(days=1)

    synced = sync_file(build_work_calendar(2 << 20, last_start))

    assert len(synced.get_appointments([(0, FOREVER)])) > len(synced.busy) > 100
    assert len(synced.packed_appointments or "") < len(pack(synced.busy)) / 5


def test_time_of_too_many_appointments_is_still_busy() -> None:
    days = MAX_APPOINTMENTS // 60 + 1
    rule = f"RRULE:FREQ=DAILY;COUNT={days}"
    minutes = [
        event(f"DTSTART:20261123T09{minute:02}00Z", "DURATION:PT1M", rule, uid=str(minute)) for minute in range(60)
    ]

    synced = sync_file(calendar(*minutes), end="2028-12-01")

    assert [end - start for start, end in synced.busy] == days * [60]
    assert 0 < len(synced.get_appointments(synced.busy)) <= MAX_APPOINTMENTS
