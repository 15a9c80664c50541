"""The first day of the week, by the browser's locale."""

from string import ascii_uppercase

import pytest
from django.test import RequestFactory

from common.web.i18n import week_starts_on_sunday

# CLDR 48. Node has the same data: new Intl.Locale("und-MX").weekInfo.firstDay
SUNDAY_REGIONS = (
    "AG AS BD BR BS BT BW BZ CA CO DM DO ET GT GU HK HN ID IL IN IS JM JP KE KH KR LA MH MM MO MT MX MZ NI NP PA PE PH "
    "PK PR PT PY SA SG SV TH TT TW UM US VE VI WS YE ZA ZW"
)


def is_sunday(accept_language: str) -> bool:
    return week_starts_on_sunday(RequestFactory().get("/", headers={"Accept-Language": accept_language}))


def test_first_day_of_the_week_follows_the_region() -> None:
    regions = [first + second for first in ascii_uppercase for second in ascii_uppercase]

    assert " ".join(region for region in regions if is_sunday(f"es-{region},es;q=0.9")) == SUNDAY_REGIONS


@pytest.mark.parametrize(
    ("accept_language", "expected"),
    [
        *((language, True) for language in ("en", "fil", "hi", "is", "ja", "pt", "th,en;q=0.9", "zh-Hant-TW")),
        *((language, False) for language in ("", "de", "es", "es-419", "fr", "it,en;q=0.9", "sw", "vi", "zh-Hans-CN")),
    ],
)
def test_language_without_a_region_uses_its_main_region(accept_language: str, expected: bool) -> None:
    assert is_sunday(accept_language) is expected
