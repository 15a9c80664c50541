"""The heat map as an image, compared with the JSON."""

import re
from collections import Counter
from collections.abc import Callable
from datetime import datetime
from itertools import pairwise
from pathlib import Path
from typing import Any, NamedTuple
from xml.etree import ElementTree as ET

import pytest
from rest_framework.test import APIClient

import common.contrib.pages
from availability_service.contrib.heatmap.svg import HEADER_HEIGHT, LEFT_MARGIN, ROW_HEIGHT
from tests.support.scheduling.queries import WEEK
from tests.support.system.servers import Service
from tests.support.users.factories import ALWAYS, StoreUser

Draw = Callable[..., ET.Element]
MONDAY = {"start": "2026-11-23", "end": "2026-11-24"}
PATH = "/availability/heatmap"
STYLE = Path(common.contrib.pages.__file__).parent / "static/common/heat.css"
COLORS = re.compile(r"\.heat \.h(\d) { fill: (#\w{6}); background-color: \2; color: (#\w{6}); }")


class Area(NamedTuple):
    """The rectangle of an hour, relative to the first day and including the line after it."""

    left: float
    top: float
    width: float
    height: float


@pytest.fixture
def draw(client: APIClient, users: Service) -> Draw:
    """Return a function that requests the image and parses it."""

    def send_query(*attendees: str, **params: Any) -> ET.Element:
        response = client.get(PATH, {"attendees": attendees, "format": "svg", **params})
        assert response.status_code == 200, response.content
        assert response["Content-Type"] == "image/svg+xml; charset=utf-8"
        return ET.fromstring(re.sub(r' xmlns="[^"]+"', "", response.text))

    return send_query


def get_hours(image: ET.Element) -> list[ET.Element]:
    """Return the hours of an image, without its legend."""
    return [group for group in image.iter("g") if group.find("title") is not None]


def get_areas(image: ET.Element) -> list[Area]:
    areas = []
    for group in get_hours(image):
        sides = {name: float(value) for name, value in group.find("rect").attrib.items()}  # type: ignore[union-attr]
        areas.append(
            Area(sides["x"] - LEFT_MARGIN, sides["y"] - HEADER_HEIGHT, sides["width"] + 1, sides["height"] + 1)
        )
    return areas


@pytest.mark.time_machine("2026-11-22T00:00Z")  # past hours are never the best
def test_cells_match_the_json(store_user: StoreUser, draw: Draw, client: APIClient) -> None:
    group = store_user("ann", "monday 09-12"), store_user("raj", "monday 15-18", timezone="Asia/Kathmandu")

    image = draw(*group, **WEEK)

    actual = client.get(PATH, {"attendees": group, **WEEK}).json()
    expected = [hour for day in actual["days"] for hour in day["hours"]]
    expected = [hour for hour in expected if 9 <= int(hour["start"][11:13]) < 13]  # no one is free earlier or later
    assert len(get_hours(image)) == len(expected) == 7 * 4
    for cell, hour in zip(get_hours(image), expected, strict=True):
        free, partly = hour["available_count"], hour["partly_count"]
        assert cell.findtext("text", "") == f"{free or ''}{'+' if partly else ''}"
        assert f"{hour['start'][11:16]} to {hour['end'][11:16]}: {free} of 2 free" in (cell.findtext("title") or "")
        assert ("best" in cell.attrib["class"]) == (free == 2)
        assert f"h{(free * 9 + 1) // 2}" in cell.attrib["class"].split()


@pytest.mark.time_machine("2026-11-22T00:00Z")  # past hours are never the best
def test_image_has_a_title_and_description_for_screen_readers(store_user: StoreUser, draw: Draw) -> None:
    image = draw(store_user("ann", "monday 09-11"), **MONDAY)

    assert image.attrib["role"] == "img"
    texts = {element.get("id"): element.text for element in image.iter()}
    title, description = (texts[name] for name in image.attrib["aria-labelledby"].split())
    assert title == "When the one person asked is free, from 2026-11-23 to 2026-11-24, UTC"
    assert description == "Best is Mon 23 Nov 09:00 to 10:00: 1 of 1 free. There are 2 such hours."


@pytest.mark.time_machine("2026-11-22T00:00Z")  # past hours are never the best
def test_best_hours_are_those_in_which_the_meeting_is_possible(store_user: StoreUser, draw: Draw) -> None:
    """More attendees are free at 9:00, but the teacher is missing."""
    teacher, *others = (
        store_user("tea", "monday 11-12"),
        store_user("ann", "monday 09-12"),
        store_user("ben", "monday 09-10"),
    )

    image = draw(teacher, optional_attendees=others, **MONDAY)

    marks = [(cell.findtext("text"), cell.attrib["class"].split()[1:]) for cell in get_hours(image)]
    assert marks == [("2", ["unfit"]), ("1", ["unfit"]), ("2", ["best"])]
    assert "can’t meet" in [element.text for element in image.iter("text")]


def test_no_hour_is_best_if_no_one_is_free(store_user: StoreUser, draw: Draw) -> None:
    image = draw(store_user("ann"), **MONDAY)

    assert not [cell for cell in get_hours(image) if "best" in cell.attrib["class"]]
    assert "No one is free for a whole upcoming hour." in [element.text for element in image.iter("desc")]


@pytest.mark.parametrize(
    ("date", "end", "cells", "row"),
    [("2026-03-29", "2026-03-30", 23, 2), ("2026-10-25", "2026-10-26", 25, 2)],
    ids=["skipped", "repeated"],
)
def test_a_skipped_hour_is_a_gap_and_a_repeated_one_shares_its_row(
    store_user: StoreUser, draw: Draw, date: str, end: str, cells: int, row: int
) -> None:
    image = draw(store_user("ann", *ALWAYS), start=date, end=end, timezone="Europe/Berlin")

    rows = Counter(round(top / ROW_HEIGHT) for _, top, _, _ in get_areas(image))
    assert rows.total() == cells
    assert rows[row] == cells - 23
    assert all(count == 1 for hour, count in rows.items() if hour != row)
    assert not find_overlaps(get_areas(image))


@pytest.mark.parametrize(
    ("zone", "date", "expected"),
    [
        (
            "Europe/Berlin",
            "2026-10-25",
            ["02:00 (UTC+02:00) to 02:00 (UTC+01:00)", "02:00 (UTC+01:00) to 03:00 (UTC+01:00)"],
        ),
        ("Europe/Berlin", "2026-03-29", ["01:00 (UTC+01:00) to 03:00 (UTC+02:00)"]),
        ("Australia/Lord_Howe", "2026-10-04", ["01:00 (UTC+10:30) to 02:30 (UTC+11:00)"]),
        ("Europe/Berlin", "2026-10-26", ["02:00 to 03:00"]),
    ],
)
def test_times_near_a_dst_change_include_their_offset(
    store_user: StoreUser, draw: Draw, zone: str, date: str, expected: list[str]
) -> None:
    image = draw(store_user("ann", *ALWAYS), start=date, end=f"{date[:-2]}{int(date[-2:]) + 1:02}", timezone=zone)

    labels = [group.findtext("title") or "" for group in get_hours(image)]
    day = f"{datetime.fromisoformat(date):%a %-d %b}"
    assert all(f"{day} {label}: 1 of 1 free" in labels for label in expected)
    assert len(set(labels)) == len(labels)


def test_partial_hour_fills_a_part_of_its_row(store_user: StoreUser, draw: Draw) -> None:
    image = draw(store_user("ann"), start="2026-11-23T08:00Z", end="2026-11-23T10:00Z", timezone="Asia/Kathmandu")

    actual = [(top / ROW_HEIGHT, height / ROW_HEIGHT) for _, top, _, height in get_areas(image)]
    assert actual == [(0.75, 0.25), (1, 1), (2, 0.75)]


@pytest.mark.parametrize("start", ["2026-04-04T13:00Z", "2026-10-03T13:30Z"])
def test_cells_do_not_overlap_at_a_dst_change_of_30_minutes(store_user: StoreUser, draw: Draw, start: str) -> None:
    end = start.replace("04-04", "04-06").replace("10-03", "10-05")

    assert not find_overlaps(
        get_areas(draw(store_user("ann", *ALWAYS), start=start, end=end, timezone="Australia/Lord_Howe"))
    )


def find_overlaps(areas: list[Area]) -> list[tuple[Area, Area]]:
    """Return the pairs of successive hours that overlap in the image by more than a rounding error."""
    tolerance = 0.02
    return [
        (first, second)
        for first, second in pairwise(areas)
        if first.left + first.width > second.left + tolerance
        and second.left + second.width > first.left + tolerance
        and first.top + first.height > second.top + tolerance
        and second.top + second.height > first.top + tolerance
    ]


@pytest.mark.parametrize("days", [1, 7, 8, 9, 92])
def test_image_fits_a_phone_and_shows_all_days(store_user: StoreUser, draw: Draw, days: int) -> None:
    end = {1: "2026-11-24", 7: "2026-11-30", 8: "2026-12-01", 9: "2026-12-02", 92: "2027-02-23"}[days]
    image = draw(store_user("ann", *ALWAYS), start="2026-11-23", end=end)

    width, height = float(image.attrib["width"]), float(image.attrib["height"])
    assert width <= 400
    assert len(get_hours(image)) == days * 24
    assert all(
        area.left + LEFT_MARGIN + area.width <= width + 1 and area.top + HEADER_HEIGHT + area.height <= height
        for area in get_areas(image)
    )
    assert len(ET.tostring(image)) < 1_000_000


def test_accept_header_or_format_selects_the_image(store_user: StoreUser, client: APIClient) -> None:
    query = {"attendees": [store_user("ann")], **MONDAY}

    for response in (
        client.get(PATH, query, headers={"Accept": "image/svg+xml"}),
        client.get(PATH, query, headers={"Accept": "image/avif,image/svg+xml,image/*,*/*;q=0.8"}),
        client.post(f"{PATH}?format=svg", query, format="json"),
    ):
        assert response["Content-Type"].startswith("image/svg+xml")
        assert response.text.startswith("<svg ")


def test_invalid_request_returns_json_instead_of_an_image(client: APIClient) -> None:
    response = client.get(PATH, {"format": "svg"})

    assert (response.status_code, response["Content-Type"]) == (400, "application/problem+json")


def compute_luminance(color: str) -> float:
    """Return the relative luminance of a color (WCAG 2.2)."""
    parts = [int(color[at : at + 2], 16) / 255 for at in (1, 3, 5)]
    red, green, blue = (part / 12.92 if part <= 0.04045 else ((part + 0.055) / 1.055) ** 2.4 for part in parts)
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue


@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_colors_differ_in_lightness_and_have_readable_numbers(scheme: str) -> None:
    light, dark = STYLE.read_text().split("@media (prefers-color-scheme: dark)")
    colors = COLORS.findall(light if scheme == "light" else dark)
    backgrounds = [compute_luminance(background) for _, background, _ in colors]

    assert backgrounds == sorted(backgrounds, reverse=scheme == "light")
    assert len(set(backgrounds)) == 10
    assert [int(level) for level, _, _ in colors] == list(range(10))
    for level, background, text in colors:
        darker, lighter = sorted((compute_luminance(background), compute_luminance(text)))
        assert (lighter + 0.05) / (darker + 0.05) >= 4.5, level
