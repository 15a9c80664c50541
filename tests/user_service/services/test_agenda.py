"""The available time of each date, compared with a slow model that checks each minute."""

from collections.abc import Sequence
from datetime import UTC, date, datetime, time, timedelta
from itertools import pairwise
from typing import Any
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st

from common.domain.intervals import pack, subtract
from common.domain.timezones import from_local
from tests.support.scheduling.reference_model import (
    DAY,
    Attendee,
    busy,
    dst_transitions,
    free_minutes,
    local_time,
    overrides,
    weeks,
)
from user_service.models import User
from user_service.services.agenda import AgendaDay, build_agenda

NOW = datetime(2026, 11, 30, tzinfo=UTC)
COUNT = 2


def user(tz: ZoneInfo, free: int, **extra: Any) -> User:
    return User(
        email="a@b.cd", name="A", created_at=NOW, updated_at=NOW, timezone=tz.key, week=free, has_week=True, **extra
    )


def minutes_of(intervals: Sequence[tuple[int, int]]) -> set[int]:
    return {minute for start, end in intervals for minute in range(start, end)}


@pytest.mark.long
@given(dst_transitions(), weeks(), st.data())
def test_agenda_matches_the_reference_model(transition: tuple[ZoneInfo, int], free: int, data: st.DataObject) -> None:
    tz, change = transition
    first = local_time(change, tz).date() - timedelta(days=data.draw(st.integers(-2, COUNT)))
    midnight = from_local(datetime.combine(first - timedelta(days=1), time()), tz)
    person = Attendee(
        "a",
        tz,
        free,
        672,  # slots per week: quarters of an hour
        data.draw(overrides(midnight, (COUNT + 1) * DAY)),
        data.draw(busy(midnight, (COUNT + 1) * DAY)),
    )
    stored = user(tz, free, overrides=person.overrides, packed_busy=pack(person.busy), sync_status={"until": None})

    days = build_agenda(stored, first, COUNT)

    end = from_local(datetime.combine(first + timedelta(days=COUNT + 1), time()), tz)
    dates = {minute: local_time(minute, tz).date() for minute in range(midnight, end)}
    is_free = dict(zip(dates, free_minutes(person, midnight, end), strict=True))
    taken = minutes_of(person.busy)
    assert [day.date for day in days] == [first + timedelta(days=number) for number in range(COUNT)]
    for day in days:
        minutes = {minute for minute, local_date in dates.items() if local_date == day.date}
        assert sum(map(len, map(minutes_of, day.hours))) == len(minutes)
        for hour, intervals in enumerate(day.hours):
            assert minutes_of(intervals) == {minute for minute in minutes if local_time(minute, tz).hour == hour}
        assert minutes_of(day.free) == {minute for minute in minutes if is_free[minute]}
        assert minutes_of(day.busy) & minutes == taken & minutes
        assert day.is_override == (day.date in person.overrides)
        assert all(before[1] < after[0] for before, after in pairwise(day.free) if before[1] not in taken)


def test_skipped_date_is_empty() -> None:
    days = build_agenda(user(ZoneInfo("Pacific/Apia"), (1 << 672) - 1), date(2011, 12, 29), 3)

    assert days[1] == AgendaDay(date(2011, 12, 30), is_override=False, hours=24 * [()], available=(), busy=(), free=())
    assert [sum(end - start for start, end in day.free) for day in days] == [DAY, 0, DAY]


@pytest.mark.parametrize(
    ("busy_time", "left"),
    [
        ([], ((10, 20), (30, 40))),
        ([(0, 10), (20, 30), (40, 50)], ((10, 20), (30, 40))),
        ([(12, 14), (16, 32)], ((10, 12), (14, 16), (32, 40))),
        ([(0, 50)], ()),
    ],
)
def test_busy_time_is_subtracted(busy_time: list[tuple[int, int]], left: tuple[tuple[int, int], ...]) -> None:
    assert subtract([(10, 20), (30, 40)], busy_time) == left
