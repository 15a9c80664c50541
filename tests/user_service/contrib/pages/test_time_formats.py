"""Formatting and parsing the hours of a day."""

import re

import pytest
from hypothesis import given
from hypothesis import strategies as st

from common.domain.week import QUARTERS_PER_DAY
from user_service.contrib.meetings.formatting import format_day_hours
from user_service.serializers.overrides import OverrideInputSerializer
from user_service.timeparse import parse_times


@given(st.integers(0, 2**QUARTERS_PER_DAY - 1))
def test_formatted_times_can_be_parsed(free: int) -> None:
    intervals = parse_times(format_day_hours(free))

    serializer = OverrideInputSerializer(data={"intervals": intervals})
    assert serializer.is_valid(), serializer.errors
    assert serializer.validated_data["free"] == free


@pytest.mark.parametrize("text", ["", " ", ",;\n,", "and"])
def test_empty_text_has_no_intervals(text: str) -> None:
    assert parse_times(text) == []


@pytest.mark.parametrize("text", ["9", "9 12", "9-", "-12", "9-12-14", "9:5-12", "009-12", "9-12 x", "band"])
def test_error_names_the_invalid_interval(text: str) -> None:
    with pytest.raises(ValueError, match=re.escape(repr(text))):
        parse_times(f"8-9, {text}")


def test_afternoon_without_pm_is_rejected() -> None:
    with pytest.raises(ValueError, match="'1-5' could be before or after noon"):
        parse_times("9-12, 1-5")
