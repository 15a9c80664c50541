"""On which day the weeks of a calendar begin."""

from string import ascii_uppercase

import pytest
from django.test import RequestFactory

from common.web.i18n import week_starts_on_sunday

# CLDR 48. Node has the same data: new Intl.Locale("und-MX").weekInfo.firstDay
SUNDAY = (
    "AG AS BD BR BS BT BW BZ CA CO DM DO ET GT GU HK HN ID IL IN IS JM JP KE KH KR LA MH MM MO MT MX MZ NI NP PA PE PH "
    "PK PR PT PY SA SG SV TH TT TW UM US VE VI WS YE ZA ZW"
)


def is_sunday(accepted: str) -> bool:
    return week_starts_on_sunday(RequestFactory().get("/", headers={"Accept-Language": accepted}))


def test_weeks_begin_on_the_day_that_the_region_is_used_to() -> None:
    regions = [first + second for first in ascii_uppercase for second in ascii_uppercase]

    assert " ".join(region for region in regions if is_sunday(f"es-{region},es;q=0.9")) == SUNDAY


@pytest.mark.parametrize(
    ("accepted", "expected"),
    [
        *((language, True) for language in ("en", "fil", "hi", "is", "ja", "pt", "th,en;q=0.9", "zh-Hant-TW")),
        *((language, False) for language in ("", "de", "es", "es-419", "fr", "it,en;q=0.9", "sw", "vi", "zh-Hans-CN")),
    ],
)
def test_a_language_without_a_region_stands_for_where_most_people_speak_it(accepted: str, expected: bool) -> None:
    assert is_sunday(accepted) is expected
