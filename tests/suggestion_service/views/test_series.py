"""GET /suggestions?repeat=: series of meetings, also compared with a search of every minute."""

from collections import defaultdict
from collections.abc import Sequence
from datetime import date, datetime, timedelta
from fractions import Fraction
from math import floor, sqrt
from operator import itemgetter
from zoneinfo import ZoneInfo

import pytest
import recurring_ical_events
import requests
from hypothesis import given, settings
from hypothesis import strategies as st
from icalendar import Calendar

from common.domain.group import AttendeeIndex, Segment
from common.domain.window import Window
from common.scheduling.models import CommonTime, ResolvedQuery
from suggestion_service.domain.series import find_series
from suggestion_service.models import Criteria
from tests.support.calendars.series_readers import read_with_dateutil, read_with_ical_js, read_with_sabre
from tests.support.scheduling import reference_model
from tests.support.scheduling.reference_model import DAY, Attendee, dst_transitions, local_time
from tests.support.system.commands import call
from tests.support.users.factories import ALWAYS

REPEATS = ["weekly", "fortnightly", "monthly"]
MORNING, EVENING = 9 * 60, 19 * 60


@st.composite
def groups(draw: st.DrawFn) -> tuple[list[Attendee], Window]:
    """Draw two or three attendees in several zones, and some weeks around a DST change in the zone of the query."""
    tz, change = draw(dst_transitions())
    zones = [
        tz,
        *(
            reference_model.get_timezone(draw(st.sampled_from(reference_model.ZONES)))
            for _ in range(draw(st.integers(1, 2)))
        ),
    ]
    start = change - draw(st.integers(0, 20)) * DAY - draw(st.integers(0, DAY))
    length = draw(st.integers(8, 32)) * DAY + draw(st.integers(0, 120))
    attendees = [
        Attendee(
            name,
            of,
            draw(reference_model.weeks()),
            reference_model.QUARTERS,
            draw(reference_model.overrides(start, length)),
        )
        for name, of in zip("abc", zones, strict=False)
    ]
    return attendees, Window(start, start + length, tz)


def day_key(local: datetime, repeat: str) -> object:
    """Return what the dates of one series have in common, or None for a fifth weekday of a month."""
    if repeat == "monthly":
        number = (local.day - 1) // 7
        return (number, local.weekday()) if number < 4 else None
    weeks = (local.date() - date(1970, 1, 5)) // timedelta(weeks=1)
    return (weeks % 2 if repeat == "fortnightly" else 0, local.weekday())


def inconvenience(start: int, zones_by_email: Sequence[ZoneInfo], duration: int) -> dict[ZoneInfo, int]:
    """Return by how many minutes a meeting is too early or too late in each of these time zones."""
    times = {zone: local_time(start, zone) for zone in zones_by_email}
    minutes = {zone: local.hour * 60 + local.minute for zone, local in times.items()}
    return {zone: max(MORNING - at, 0) + max(at + duration - EVENING, 0) for zone, at in minutes.items()}


def search(
    attendees: Sequence[Attendee], window: Window, duration: int, align: int, repeat: str, quorum: int
) -> list[int]:
    """Return the first starts of the best series, one for each day of the week, fortnight or month."""
    free = reference_model.presence(attendees, window.start, window.end)
    hours = range(window.start, window.end, 30)
    local_times = {attendee.email: tuple(local_time(at, attendee.tz) for at in hours) for attendee in attendees}
    tz_by_local_times = {
        local_times[attendee.email]: attendee.tz for attendee in attendees
    }  # one zone for each sequence of UTC offsets
    zones_by_email = {email: tz_by_local_times[times] for email, times in local_times.items()}
    series = defaultdict(dict)
    for start in range(window.start, window.end - duration + 1):
        local = local_time(start, window.tz).replace(second=0)  # Monrovia was 44 minutes and 30 seconds behind
        if (local.hour * 60 + local.minute) % align == 0 and (key := day_key(local, repeat)):
            series[key, local.time()].setdefault(local.date(), start)
    possible = []
    for (key, _), dates in series.items():
        coming = {
            start: frozenset.intersection(*free[start - window.start : start - window.start + duration])
            for start in dates.values()
        }
        held = {start: present for start, present in coming.items() if len(present) >= quorum}
        if not held:
            continue
        count = len(coming)
        squares = sum((count - sum(attendee.email in item for item in held.values())) ** 2 for attendee in attendees)
        worst_inconvenience = defaultdict(int)
        for start, present in held.items():
            for zone, minutes in inconvenience(start, [zones_by_email[email] for email in present], duration).items():
                worst_inconvenience[zone] += minutes
        never_present = len(attendees) - len(frozenset.union(*held.values()))
        rank = (max(worst_inconvenience.values()) / count, squares / count**2, min(held), min(coming))
        possible.append((Fraction(squares, count**2), never_present, key, rank))
    _, left_out = min((item[:2] for item in possible), default=(0, 0))
    ranked = defaultdict(list)
    for squared_shares, never_present, key, rank in possible:
        share = floor(50 * sqrt((squared_shares - left_out) / (len(attendees) - left_out)) + 1e-9)
        ranked[key].append((share, *rank, never_present))
    order = itemgetter(0, 1, 2, 4)
    best = sorted((min(item, key=order) for item in ranked.values()), key=order)
    return sorted(rank[3] for rank in best if quorum > 1 or rank[5] <= best[0][5])


@pytest.mark.long
@settings(max_examples=60)
@given(groups(), st.sampled_from(REPEATS), st.sampled_from([30, 60]), st.sampled_from([45, 60, 90]), st.integers(1, 2))
def test_best_series_are_those_of_a_search_of_every_minute(group, repeat, align, duration, quorum) -> None:
    attendees, window = group
    attendee_index = AttendeeIndex(tuple(attendee.email for attendee in attendees))
    runs = reference_model.runs(reference_model.presence(attendees, window.start, window.end), window.start)
    common_time = CommonTime(
        query=ResolvedQuery(
            list(attendee_index.emails), [], quorum, window, include_names=True, include_attendance=False, repeat=repeat
        ),
        attendee_index=attendee_index,
        segments=[Segment(start, end, attendee_index.to_bitmask(present)) for start, end, present in runs],
        empty_reason=None,
        calendars=None,
        attendees_by_tz={
            attendee.tz: attendee_index.to_bitmask(item.email for item in attendees if item.tz == attendee.tz)
            for attendee in attendees
        },
    )
    criteria = Criteria(duration=duration, align=align, repeat=repeat, prefer="best", limit=50)

    actual = find_series(common_time, criteria)

    assert sorted(series.meetings[0].start for series in actual) == search(
        attendees, window, duration, align, repeat, quorum
    )


SPRING = {"timezone": "Europe/Berlin", "start": "2030-02-18", "end": "2030-04-15"}


@pytest.fixture
def team(store_user, users, availability):
    """Ann and Bob can meet on Tuesdays from 15 to 16 in Berlin, but Ann has a day off."""
    ann = store_user("ann", "tuesday 15-16", timezone="Europe/Berlin")
    bob = store_user("bob", "tuesday 09-11", timezone="America/New_York")
    day_off = f"{users.url}/users/{ann}/overrides/2030-03-05"
    assert requests.put(day_off, json={"intervals": []}, timeout=30).status_code == 201
    return [ann, bob]


def test_series_lists_absences_and_changes_of_local_time(team, suggest):
    result = suggest(*team, repeat="weekly", min_attendees=1, **SPRING)

    assert (result["repeat"], result["prefer"], result["align"]) == ("weekly", "best", 15)
    assert result["suggestions"] == [
        {
            "start": "2030-02-19T15:00:00+01:00",
            "end": "2030-02-19T16:00:00+01:00",
            "day": "tuesday",
            "available_count": 2,
            "available": team,
            "missing": [],
            "until": "2030-04-09",
            "meetings_count": 8,
            "complete_count": 7,
            "skipped": [],
            "absences_count": 1,
            "absences": {team[0]: ["2030-03-05"]},
            "skipped_absences": {},
            "local_times": {
                "Europe/Berlin": ["2030-02-19T15:00:00+01:00"],
                "America/New_York": [
                    "2030-02-19T09:00:00-05:00",
                    "2030-03-12T10:00:00-04:00",
                    "2030-04-02T09:00:00-04:00",
                ],
            },
        }
    ]


def test_command_prints_a_series_as_text(team):
    options = SPRING | {"repeat": "weekly", "min-attendees": 1}

    output = call("suggest", *team, *(f"--{name}={value}" for name, value in options.items()))

    assert output.out.splitlines() == [
        "Tuesdays, 15:00 to 16:00 (Europe/Berlin)",
        "  Everyone can come on 7 of 8 dates.",
        "  Without ann@example.org: 5 Mar",
        "  New York 09:00, from 12 Mar 10:00, from 2 Apr 09:00",
    ]


def test_dates_with_too_few_attendees_are_skipped(team, suggest):
    (series,) = suggest(*team, repeat="weekly", min_attendees=2, **SPRING)["suggestions"]

    assert (series["meetings_count"], series["skipped"], series["absences"]) == (7, ["2030-03-05"], {})
    assert series["skipped_absences"] == {team[0]: ["2030-03-05"]}
    (series,) = suggest(*team, repeat="weekly", min_attendees=2, names=False, **SPRING)["suggestions"]
    assert not {"absences", "skipped_absences"} & series.keys()


def test_whole_days_begin_at_midnight(store_user, suggest):
    ann = store_user("ann", *ALWAYS, timezone="Europe/Berlin")

    (series,) = suggest(ann, repeat="weekly", duration=1440, **SPRING)["suggestions"]

    assert series["start"] == "2030-02-18T00:00:00+01:00"


def test_range_has_all_starts_at_which_the_same_attendees_come_each_time(store_user, suggest):
    team = [
        store_user("ann", "tuesday 00-24", timezone="Europe/Berlin"),
        store_user("bob", "tuesday 08-16", timezone="Europe/London"),
    ]

    (series,) = suggest(*team, repeat="weekly", min_attendees=2, stretches=True, **SPRING)["suggestions"]

    # It begins at 9:00 in London: earlier starts are inconvenient.
    assert [series[side][:16] for side in ("start", "end")] == ["2030-02-19T10:00", "2030-02-19T17:00"]


@pytest.mark.parametrize(
    ("free", "expected"),
    [
        (["tuesday 20-24", "wednesday 00-02"], [("tuesday", "20:00", "02:00")]),
        (ALWAYS, [("monday", "09:00", "00:00"), ("tuesday", "09:00", "00:00")]),
    ],
    ids=["evening", "always"],
)
def test_range_past_midnight_is_one_suggestion(store_user, suggest, free, expected):
    ann = store_user("ann", *free, timezone="Europe/Berlin")

    actual = suggest(ann, repeat="weekly", stretches=True, align=15, limit=2, **SPRING)["suggestions"]

    assert [(series["day"], series["start"][11:16], series["end"][11:16]) for series in actual] == expected


def store_override(users, email, day, *intervals):
    body = {"intervals": [{"start": start, "end": end} for start, end in intervals]}
    requests.put(f"{users.url}/users/{email}/overrides/{day}", json=body, timeout=30).raise_for_status()


def test_range_ends_where_others_are_absent_on_a_skipped_date(users, store_user, suggest):
    ann, bob = (store_user(name, "tuesday 09-17", timezone="Europe/Berlin") for name in ("ann", "bob"))
    store_override(users, ann, "2030-03-05", ("09:00", "12:00"))
    store_override(users, bob, "2030-03-05", ("12:00", "17:00"))

    (series,) = suggest(ann, bob, repeat="weekly", min_attendees=2, stretches=True, **SPRING)["suggestions"]

    assert series["skipped_absences"] == {bob: ["2030-03-05"]}
    assert [series[side][:16] for side in ("start", "end")] == ["2030-02-19T09:00", "2030-02-19T12:00"]


def test_monthly_range_has_no_start_after_midnight(users, store_user, suggest):
    """The night of the first Thursday in February belongs to a series of second Fridays, such as 12 April."""
    nia = store_user("nia", "thursday 20-24", "friday 00-03")
    store_override(users, nia, "2030-04-12")

    result = suggest(nia, repeat="monthly", stretches=True, limit=28, start="2030-02-01", end="2030-05-01")

    ranges = {series["start"][:16]: (series["end"][:16], series["skipped"]) for series in result["suggestions"]}
    assert ranges["2030-02-07T20:00"] == ("2030-02-08T00:45", [])
    assert [skipped for start, (_, skipped) in ranges.items() if start.startswith("2030-02-08")] == [["2030-04-12"]]


def test_monthly_range_of_more_than_a_day_ends_at_midnight(store_user, suggest):
    ann = store_user("ann", *ALWAYS, timezone="Europe/Berlin")

    (series,) = suggest(ann, repeat="monthly", stretches=True, **SPRING)["suggestions"]

    assert [series[side][:16] for side in ("start", "end")] == ["2030-02-18T09:00", "2030-02-19T00:00"]


@pytest.mark.parametrize(
    ("repeat", "days"), [("weekly", 7), ("fortnightly", 14)], ids=["every week", "every second week"]
)
def test_calendar_file_has_one_event_that_repeats(team, client, suggest, repeat, days):
    query = {"attendees": team, "repeat": repeat, "min_attendees": 2, "names": "true", **SPRING}
    (series,) = suggest(*team, repeat=repeat, min_attendees=2, **SPRING)["suggestions"]

    calendar = Calendar.from_ical(client.get("/suggestions", query | {"format": "ics"}).text)

    meetings = recurring_ical_events.of(calendar).between(date(2030, 1, 1), date(2031, 1, 1))
    displayed = [event.start.date() for event in meetings]
    assert len(calendar.events) == 1
    assert len(displayed) == series["meetings_count"]
    assert all((day - displayed[0]).days % days == 0 for day in displayed)
    assert date(2030, 3, 5) not in displayed


@pytest.mark.long
@pytest.mark.parametrize(
    "read",
    [
        read_with_dateutil,
        pytest.param(read_with_sabre, marks=pytest.mark.extended),
        pytest.param(read_with_ical_js, marks=pytest.mark.extended),
    ],
)
@pytest.mark.parametrize("repeat", REPEATS)
@pytest.mark.parametrize(
    "timezone",
    [
        "Europe/Berlin",
        "America/New_York",
        "Australia/Lord_Howe",
        "UTC",
        "Asia/Jerusalem",
        "Asia/Gaza",
        "America/Santiago",
        "Africa/Cairo",
        "America/Nuuk",
    ],
)
def test_other_libraries_read_the_same_meetings(team, client, read, repeat, timezone):
    query = {"attendees": team, "repeat": repeat, "min_attendees": 2, "start": "2030-01-07", "end": "2030-12-30"}
    result = client.get("/suggestions", query | {"timezone": timezone}).json()

    text = client.get("/suggestions", query | {"timezone": timezone, "format": "ics"}).text

    (series,) = result["suggestions"]
    actual = read(text)
    assert len(actual) == series["meetings_count"] >= 5
    assert actual[0] == datetime.fromisoformat(series["start"]).timestamp()
    displayed = [datetime.fromtimestamp(start, ZoneInfo(timezone)) for start in actual]
    assert len({item.time() for item in displayed}) == 1
    assert {item.date().isoformat() for item in displayed}.isdisjoint(series["skipped"])


def test_meeting_at_a_time_that_dst_skips_is_omitted(store_user, client):
    night = store_user("ann", "sunday 02-03", timezone="Europe/Berlin")
    query = {"attendees": night, "repeat": "weekly", "start": "2030-03-18", "end": "2030-04-15"}

    text = client.get("/suggestions", query | {"format": "ics"}).text

    assert "EXDATE;TZID=Europe/Berlin:20300331T020000" in text


def test_preference_for_the_best_series_can_be_given_in_any_case(team, suggest):
    assert suggest(*team, repeat="weekly", prefer="Best", **SPRING) == suggest(*team, repeat="weekly", **SPRING)


@pytest.mark.parametrize(
    ("extra", "field", "code"),
    [
        ({"repeat": "daily"}, "repeat", "invalid_choice"),
        ({"prefer": "first"}, "prefer", "one_of"),
        ({"end": "2031-02-20"}, "end", "invalid_window"),
        ({"timezone": None}, "timezone", "required"),
    ],
)
def test_invalid_series_query_returns_400(team, client, extra, field, code):
    query = {"attendees": team, "repeat": "weekly", **SPRING, **extra}

    response = client.post(
        "/suggestions", {name: value for name, value in query.items() if value is not None}, format="json"
    )

    assert response.status_code == 400
    assert [(error["field"], error["code"]) for error in response.json()["errors"]] == [(field, code)]


def test_monthly_series_can_start_on_the_28th_but_not_on_the_29th(store_user, suggest):
    ann = store_user("ann", "monday 09-10", "tuesday 09-10", "sunday 09-10")

    result = suggest(ann, repeat="monthly", start="2030-01-27", end="2030-01-30", limit=5)

    assert [series["start"][:10] for series in result["suggestions"]] == ["2030-01-27", "2030-01-28"]


def test_longest_duration_counts_only_time_with_enough_attendees(store_user, suggest) -> None:
    ann, bob = store_user("ann", "monday 09-12"), store_user("bob", "monday 09-09:30")

    result = suggest(ann, bob, repeat="weekly", min_attendees=2, start="2030-01-07")

    assert (result["empty_reason"], result["longest_minutes"]) == ("too_short", 30)


def test_first_meeting_can_be_a_local_time(store_user, suggest):
    ann = store_user("ann", *ALWAYS)
    query = {"repeat": "weekly", "start": "2030-01-07", "first_meeting": "2030-01-08T10:00"}

    [series] = suggest(ann, timezone="Asia/Tokyo", **query)["suggestions"]
    [error] = suggest(ann, status=400, **query)["errors"]

    assert series["start"] == "2030-01-08T10:00:00+09:00"
    assert (error["field"], error["message"][:14]) == ("first_meeting", "Add `timezone`")
