"""The minutes of local hours, compared with a slow model that checks each minute."""

from datetime import timedelta
from itertools import pairwise
from zoneinfo import ZoneInfo

from hypothesis import given
from hypothesis import strategies as st

from common.domain import week
from tests.support.reference_model import DAY, Attendee, dst_transitions, free_minutes, overrides, weeks
from user_service.contrib.events.models import hours_to_intervals


@given(dst_transitions(), weeks(), st.data())
def test_minutes_match_the_model(clock: tuple[ZoneInfo, int], free: int, data: st.DataObject) -> None:
    zone, change = clock
    start = change - data.draw(st.integers(0, 2 * DAY))
    end = start + data.draw(st.integers(1, 4 * DAY))
    dates = data.draw(overrides(start, end - start))
    hours = dict(zip(week.DAYS, week.to_days(free), strict=True)) | {str(day): bits for day, bits in dates.items()}

    found = hours_to_intervals(hours, zone.key, start, end)

    person = Attendee("a", zone, free, 672, dates, [])
    expected = {start + place for place, is_free in enumerate(free_minutes(person, start, end)) if is_free}
    assert {minute for since, until in found for minute in range(since, until)} == expected
    assert all(before[1] < after[0] for before, after in pairwise(found))


def test_weekdays_can_cover_a_year() -> None:
    days = hours_to_intervals({"monday": 1}, "Europe/Berlin", 0, timedelta(days=364) // timedelta(minutes=1))

    assert len(days) == 52
    assert {end - start for start, end in days} == {15}
