"""The link that adds a meeting to Google Calendar."""

from datetime import UTC, date, datetime
from urllib.parse import parse_qs, urlsplit

from common.contrib.pages.links import build_google_calendar_url


def test_link_to_google_has_a_whole_day_as_dates() -> None:
    link = build_google_calendar_url("Hike", date(2030, 1, 12), date(2030, 1, 13))

    assert parse_qs(urlsplit(link).query)["dates"] == ["20300112/20300113"]


def test_link_to_google_repeats_the_location_in_the_details() -> None:
    """Google's mobile app drops the location."""
    noon = datetime(2030, 1, 8, 12, tzinfo=UTC)

    link = build_google_calendar_url("Lunch", noon, noon, "https://example.org/event/1", "Room 5")

    assert parse_qs(urlsplit(link).query)["details"] == ["Room 5\nhttps://example.org/event/1"]
