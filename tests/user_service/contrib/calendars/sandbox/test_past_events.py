"""Dropping past events never changes the busy time of a series. Today is 1 November 2026."""

from datetime import UTC, datetime, timedelta

import pytest
from hypothesis import given
from hypothesis import strategies as st

from common.domain import timezones
from common.domain.timezones import DAY_MINUTES
from tests.support.calendars.calendar_files import (
    ANN,
    BERLIN,
    NINE,
    NINE_IS_BUSY,
    START,
    calendar,
    event,
    minute,
    read_busy,
)
from tests.support.scheduling.properties import min_examples
from user_service.contrib.calendars.sandbox.recurrence import compute_busy_times
from user_service.contrib.calendars.sandbox.reduction import MAX_EVENTS, extract_calendars
from user_service.ical.components import serialize

ROTA = "DTSTART;VALUE=DATE:20260830\nDTEND;VALUE=DATE:20260913"
FIRST_FRIDAY = "DTSTART:20260925T090000Z\nDTEND:20260925T100000Z"
ENDED = f"{FIRST_FRIDAY}\nRRULE:FREQ=WEEKLY;UNTIL=20261023T090000Z"
POSTPONED = "RECURRENCE-ID;RANGE=THISANDFUTURE:20261009T090000Z\nDTSTART:20261030T090000Z\nDTEND:20261030T100000Z"
LEFTOVER = "RECURRENCE-ID:20261106T090000Z\nDTSTART:20261106T110000Z\nDTEND:20261106T120000Z"
ENDLESS = f"{FIRST_FRIDAY}\nRRULE:FREQ=WEEKLY"
COPIED = f"RECURRENCE-ID:20261009T090000Z\n{NINE}RRULE:FREQ=WEEKLY"

in_either_order = pytest.mark.parametrize("order", [list, reversed])


@pytest.mark.parametrize("end", ["UNTIL=20261025", "COUNT=3"])
def test_last_occurrence_lasts_beyond_the_end_of_its_rule(end):
    content = calendar(event(ROTA, f"RRULE:FREQ=WEEKLY;INTERVAL=4;{end}"))

    assert read_busy(content, home="UTC") == (["2026-11-01 00:00/2026-11-08 00:00"], 0)


@in_either_order
def test_override_moves_the_rest_of_an_ended_series_into_the_future(order):
    content = calendar(*order([event(ENDED), event(POSTPONED)]))

    assert read_busy(content) == (["2026-11-06 09:00/10:00", "2026-11-13 09:00/10:00"], 0)


@in_either_order
@pytest.mark.parametrize("older", [LEFTOVER, ENDLESS], ids=["override", "revision"])
def test_ended_series_supersedes_what_has_a_lower_sequence(order, older):
    content = calendar(*order([event(ENDED, "SEQUENCE:2"), event(older, "SEQUENCE:1")]))

    assert read_busy(content) == ([], 0)


@pytest.mark.parametrize("until", ["20261131", "20261131T000000Z"])
def test_series_with_an_impossible_last_day_ends_with_that_month(until):
    content = calendar(event(NINE, f"RRULE:FREQ=WEEKLY;UNTIL={until}"))

    assert read_busy(content) == ([NINE_IS_BUSY, "2026-11-30 08:00/09:00"], 1)


def test_last_occurrence_lasts_beyond_an_impossible_last_day():
    content = calendar(
        event("DTSTART;VALUE=DATE:20260929", "DTEND;VALUE=DATE:20261103", "RRULE:FREQ=WEEKLY;UNTIL=20260931")
    )

    assert read_busy(content, home="UTC") == (["2026-11-01 00:00/2026-11-03 00:00"], 1)


@in_either_order
@pytest.mark.parametrize("older", [NINE, ENDLESS], ids=["moved", "no longer a series"])
def test_past_event_supersedes_its_old_revision(order, older):
    content = calendar(*order([event(FIRST_FRIDAY, "SEQUENCE:2"), event(older, "SEQUENCE:1")]))

    assert read_busy(content) == ([], 0)


@in_either_order
@pytest.mark.parametrize("past_sequences", [[0], [0, 1], [1, 1], [0, 0, 1]])
def test_past_events_that_only_reuse_a_uid_supersede_nothing(order, past_sequences):
    past = [event(f"DTSTART:2026090{day}T090000Z", f"SEQUENCE:{each}") for day, each in enumerate(past_sequences, 1)]

    assert read_busy(calendar(*order([*past, event(NINE)]))) == ([NINE_IS_BUSY], 0)


def test_ended_series_is_also_kept_after_the_end_of_the_calendar():
    content = calendar() + (event(ENDED, "SEQUENCE:2") + event(ENDLESS, "SEQUENCE:1")).encode()

    assert read_busy(content) == ([], 0)


@in_either_order
def test_ended_series_does_not_affect_another_calendar_of_the_file(order):
    content = b"".join(order([calendar(event(ENDED, "SEQUENCE:2")), calendar(event(LEFTOVER, "SEQUENCE:1"))]))

    assert read_busy(content) == (["2026-11-06 11:00/12:00"], 0)


def test_ended_series_that_is_kept_has_no_personal_data():
    ended = event(ENDED, f"ATTENDEE;PARTSTAT=ACCEPTED:mailto:{ANN}", uid="therapy")

    reduced = serialize(*extract_calendars(calendar(ended, event(POSTPONED, uid="therapy")), [ANN], minute(START)))

    assert b"UNTIL" in reduced
    assert b"therapy" not in reduced
    assert ANN.encode() not in reduced


@pytest.mark.parametrize(
    "events",
    [
        [ENDED, "RECURRENCE-ID:20261009T090000Z\nDTSTART:20261010T090000Z"],
        [f"{ROTA}\nRRULE:FREQ=WEEKLY;INTERVAL=4;UNTIL=20260927"],
        [f"{ROTA}\nRRULE:FREQ=WEEKLY;UNTIL=20260931"],
        ["DTSTART:20260227\nDTEND:20260230\nRRULE:FREQ=WEEKLY;UNTIL=20260927"],
    ],
    ids=["with an override", "long occurrences", "impossible UNTIL", "impossible DTEND"],
)
def test_series_is_dropped_once_all_of_it_is_over(events):
    [reduced] = extract_calendars(calendar(*map(event, events)), [], minute(START))

    assert reduced.components == []


@pytest.mark.parametrize("uid", ["other", "reused"])
def test_ended_series_neither_reject_a_file_nor_displace_other_events(uid):
    moved_into_the_past = "RECURRENCE-ID:20261106T090000Z\nDTSTART:20261027T090000Z"
    others = event(NINE, uid=uid), event(f"{ENDLESS};COUNT=7"), event(moved_into_the_past)

    assert read_busy(calendar(*[event(ENDED, uid="reused")] * MAX_EVENTS, *others)) == ([NINE_IS_BUSY], 0)


@pytest.mark.parametrize(("uid_count", "kept_count"), [(1, 10), (600, 5_000)])
def test_number_of_kept_ended_series_is_limited(uid_count, kept_count):
    events = [event(lines, uid=str(uid)) for uid in range(uid_count) for lines in [NINE, *[ENDED] * 11]]

    reduced = serialize(*extract_calendars(calendar(*events), [], minute(START)))

    assert reduced.count(b"RRULE") == kept_count


@in_either_order
def test_past_overrides_do_not_count_towards_the_limit_of_ended_series(order):
    daily = event("DTSTART:20261102T090000Z", "DTEND:20261102T100000Z", "RRULE:FREQ=DAILY;COUNT=12")
    moved_into_the_past = [
        event(f"RECURRENCE-ID:202611{day:02}T090000Z", "DTSTART:20261020T090000Z") for day in range(2, 13)
    ]

    assert read_busy(calendar(*order([daily, *moved_into_the_past]))) == (["2026-11-13 09:00/10:00"], 0)


@in_either_order
def test_past_overrides_do_not_displace_their_ended_series(order):
    overrides = [event(f"RECURRENCE-ID:202610{day}T090000Z", "DTSTART:20261020T090000Z") for day in range(10, 20)]
    content = calendar(*order([*overrides, event(ENDED, "SEQUENCE:2"), event(ENDLESS, "SEQUENCE:1")]))

    assert read_busy(content) == ([], 0)


def test_running_series_does_not_keep_overrides_from_years_ago():
    series = event("DTSTART:20200103T090000Z", "RRULE:FREQ=WEEKLY")
    override = event("RECURRENCE-ID:20200110T090000Z", "DTSTART:20200111T090000Z")

    [reduced] = extract_calendars(calendar(series, override), [], minute(START))

    assert [vevent.text("DTSTART") for vevent in reduced.components] == ["20200103T090000Z"]


def format_time(name, hours, zone):
    """Return a property with the local time this many hours after START. Without a zone, it has only the date."""
    value = datetime.fromisoformat(START).replace(tzinfo=UTC) + timedelta(hours=hours)
    return f"{name};TZID={zone}:{value:%Y%m%dT%H%M%S}" if zone else f"{name};VALUE=DATE:{value:%Y%m%d}"


def generate_series(rng, uid):
    """Return the revisions and overrides of a series. All of them begin after START."""
    zone = rng.choice([None, BERLIN, "Pacific/Kiritimati", "Pacific/Pago_Pago"])
    first_start, step = rng.randint(7 * 24, 14 * 24), rng.choice([1, 7, 28])

    def build_event(start, line):
        hours = rng.choice([1, 23, 24, 100, 14 * 24, 45 * 24])
        end = rng.choice([format_time("DTEND", start + hours, zone), f"DURATION:PT{hours}H", "DURATION:P1D"])
        status = rng.choice(["CONFIRMED", "CONFIRMED", "CANCELLED"])
        sequence = f"SEQUENCE:{rng.randint(0, 2)}"
        return event(format_time("DTSTART", start, zone), end, line, sequence, f"STATUS:{status}", uid=uid)

    single_days = rng.choices([0, 1, 30, 60], k=rng.choice([0, 0, 2, 3]))
    events = [build_event(first_start + day * 24, "TRANSP:OPAQUE") for day in single_days]
    for _ in range(rng.randint(0 if events else 1, 2)):
        until = format_time("", first_start + rng.randint(0, 60 * 24), zone).partition(":")[2]
        end = rng.choice([f";UNTIL={until}", f";UNTIL={until[:8]}", ";COUNT=3", ""])
        events.append(build_event(first_start, f"RRULE:FREQ=DAILY;INTERVAL={step}{end}"))
    for _ in range(rng.randint(0, 3)):
        original = first_start + rng.randint(0, 4) * step * 24
        name = rng.choice(["RECURRENCE-ID", "RECURRENCE-ID;RANGE=THISANDFUTURE"])
        events.append(build_event(original + rng.randint(-5, 40) * 24, format_time(name, original, zone)))
    return events


@min_examples(100)
@given(st.randoms(use_true_random=True))  # Hypothesis chooses the seed
def test_busy_time_is_the_same_on_whichever_day_a_calendar_is_reduced(rng):
    events = [vevent for uid in range(rng.randint(1, 2)) for vevent in generate_series(rng, str(uid))]
    rng.shuffle(events)
    content = stored = calendar(*events)
    home = timezones.get_timezone(rng.choice([BERLIN, "Pacific/Pago_Pago"]))
    early = extract_calendars(content, [], minute(START))

    for day in sorted(rng.sample(range(150), 15)):
        today = minute(START) + day * DAY_MINUTES
        feed, upload = extract_calendars(content, [], today), extract_calendars(stored, [], today)
        stored = serialize(*upload)
        expected, of_feed, of_upload = (
            compute_busy_times(reduced, home, today, today + 90 * DAY_MINUTES, tentative_is_busy=True).busy
            for reduced in (early, feed, upload)
        )
        assert of_feed == of_upload == expected, f"on day {day}:\n{content.decode()}"


@pytest.mark.parametrize("line", ["SEQUENCE:1", "SEQUENCE:invalid"])
def test_override_with_a_rule_but_no_master_counts_as_one_unread_event(line):
    assert read_busy(calendar(event(COPIED, line), event(ENDED, uid="other"))) == ([NINE_IS_BUSY], 1)


@in_either_order
@pytest.mark.parametrize("master", [ENDED, f"{ENDLESS};COUNT=3", f"{ENDLESS}\nTRANSP:TRANSPARENT"])
def test_override_with_a_rule_and_its_master_is_not_unread(order, master):
    assert read_busy(calendar(*order([event(master), event(COPIED)]))) == ([NINE_IS_BUSY], 0)


def test_canceled_override_with_a_rule_is_not_unread():
    assert read_busy(calendar(event(COPIED, "STATUS:CANCELLED"), event(LEFTOVER))) == (["2026-11-06 11:00/12:00"], 0)
