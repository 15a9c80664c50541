"""Time and memory limits for parsing calendar files."""

import inspect
import os
import pickle
import re
import secrets
import signal
import sys
import time
import zlib
from pathlib import Path
from typing import Any

import pytest

from common.api.limits import MAX_CALENDAR_BYTES
from tests.support.calendars.calendar_files import (
    CUSTOM_ZONE,
    END,
    NINE,
    NINE_IS_BUSY,
    START,
    calendar,
    event,
    minute,
    minutes,
)
from tests.support.calendars.calendar_reader import sync_file
from user_service.contrib.calendars.models import Calendar
from user_service.contrib.calendars.sandbox import files, runner
from user_service.contrib.calendars.sandbox.exceptions import CalendarParseError
from user_service.contrib.calendars.sandbox.files import PARSE_TIMEOUT_SECONDS
from user_service.contrib.calendars.sandbox.reduction import MAX_EVENTS

pytestmark = [pytest.mark.long, pytest.mark.extended]

DTSTART_LINE = "DTSTART:20200101T080000Z"
TOO_SLOW, TOO_LARGE, UNREADABLE = "took longer than", "too much memory", "cannot be read"


def many(*lines: str, count: int) -> list[str]:
    return [event(*(line.replace("#", str(number)) for line in lines), uid=str(number)) for number in range(count)]


def fill(piece: bytes) -> bytes:
    """Return the largest calendar that can be uploaded."""
    return (b"BEGIN:VCALENDAR\r\n" + piece * (MAX_CALENDAR_BYTES // len(piece)))[:MAX_CALENDAR_BYTES]


BEYOND_LIMITS: dict[str, tuple[bytes, str]] = {
    "impossible rules": (
        calendar(*many(DTSTART_LINE, "RRULE:FREQ=HOURLY;BYMONTH=2;BYMONTHDAY=30", count=200)),
        TOO_SLOW,
    ),
    "too many events": (calendar(*many("DTSTART:20261123", count=MAX_EVENTS + 1)), "60,000 events"),
    "too many separate busy times": (
        calendar(*many("DTSTART:20261123T08#0Z", "DURATION:PT1M", "RRULE:FREQ=HOURLY;INTERVAL=1", count=6)),
        "20,000 separate",
    ),
    "too much to keep": (
        calendar(event("DTSTART:20261123", "EXDATE:" + os.urandom(4 * 400_000).hex(",", 4))),
        "too many times and rules",
    ),
    "lines without end": (fill(b"x"), "no END"),
    "empty lines": (fill(b"\n"), "no END"),
    "folds alone": (fill(b"\r\n "), f"no END|{TOO_LARGE}"),
    "components within components": (fill(b"BEGIN:VEVENT\n"), "nested deeper"),
    "quotes": (b"BEGIN:VCALENDAR\nDTSTART" + b';A="' * 2_000_000, TOO_LARGE),
    "parameters": (b"BEGIN:VCALENDAR\nDTSTART" + b";A=b" * 2_000_000, TOO_LARGE),
}


@pytest.fixture(autouse=True)
def _longer_timeout(monkeypatch):
    """Allow a loaded machine more wall-clock time. The CPU limit is unchanged."""
    monkeypatch.setattr(files, "PARSE_TIMEOUT_SECONDS", 10 * PARSE_TIMEOUT_SECONDS)


@pytest.mark.parametrize("name", BEYOND_LIMITS)
def test_file_beyond_the_limits_is_rejected_and_the_next_one_parsed(name):
    content, reason = BEYOND_LIMITS[name]

    with pytest.raises(CalendarParseError, match=reason):
        sync_file(content)

    assert sync_file(calendar(event(NINE))).busy == (minutes(NINE_IS_BUSY),)


def test_twenty_thousand_events_are_parsed():
    """Near MAX_EVENTS, the speed of the machine decides whether the CPU limit is reached first."""
    assert sync_file(calendar(*many(NINE, count=20_000))).busy == (minutes(NINE_IS_BUSY),)


def test_hundreds_of_daily_series_are_parsed():
    synced = sync_file(calendar(*many(DTSTART_LINE, "DURATION:PT1H", "RRULE:FREQ=DAILY", count=300)))

    assert len(synced.busy) == (minute(END) - minute(START)) // (24 * 60)


OTHERS = event(NINE, uid="another")
PARTLY_READABLE: dict[str, tuple[bytes, int]] = {
    "each minute": (calendar(*many(DTSTART_LINE, "RRULE:FREQ=MINUTELY", count=1000), OTHERS), 1000),
    "each second": (calendar(event(DTSTART_LINE, "RRULE:FREQ=SECONDLY"), OTHERS), 1),
    "a zone that changes each second": (
        calendar(
            CUSTOM_ZONE.replace("FREQ=YEARLY", "FREQ=SECONDLY"),
            event("DTSTART;TZID=Customized Time Zone:20261123T120000"),
            OTHERS,
        ),
        1,
    ),
    "unknown zones": (
        calendar(*many("DTSTART;TZID=Europe/Berl#n:20261123T090000", "DURATION:PT1H", count=5000), OTHERS),
        5000,
    ),
    "events without a readable line": (calendar(*many("DTSTART:#", "DTEND:#", count=5000), OTHERS), 5000),
}


@pytest.mark.parametrize("name", PARTLY_READABLE)
def test_invalid_events_do_not_affect_the_others(name):
    content, unread = PARTLY_READABLE[name]

    synced = sync_file(content)

    assert (synced.busy, synced.unread_events) == ((minutes(NINE_IS_BUSY),), unread)


def test_stored_file_may_not_decompress_beyond_the_size_limit():
    bomb = zlib.compress(b"\n" * (1 << 26))

    with pytest.raises(CalendarParseError, match="larger than 50 MiB"):
        sync_file(stored=Calendar(name="work", kind="upload", cached_content=bomb))


def run(
    task: runner.SandboxTask, *arguments: object, seconds: float = PARSE_TIMEOUT_SECONDS
) -> tuple[Any, list[bytes]]:
    return runner.run_in_sandbox(seconds, CalendarParseError, task, *arguments)


def sleep() -> None:
    time.sleep(600)


def sleep_after_an_interrupted_step() -> None:
    with pytest.raises(runner.TimeLimitError), runner.limit_time(0.01):
        sleep()
    sleep()


def kill_self() -> None:
    os.kill(os.getpid(), signal.SIGKILL)


def exit_silently() -> None:
    os._exit(0)


def allocate() -> tuple[None, list[bytes]]:
    return None, [bytes(runner.MEMORY_BYTES)]


def fail() -> None:
    raise LookupError("secret")


def return_too_much() -> tuple[None, list[bytes]]:
    return None, 5 * [bytes(runner.MAX_RESULT_BYTES // 4)]


def return_no_json() -> tuple[object, list[bytes]]:
    return {object()}, []


@pytest.mark.parametrize(
    ("task", "reason"),
    [
        (sleep, TOO_SLOW),
        (sleep_after_an_interrupted_step, TOO_SLOW),
        (kill_self, UNREADABLE),
        (exit_silently, UNREADABLE),
        pytest.param(
            allocate, TOO_LARGE, marks=pytest.mark.skipif(sys.platform == "darwin", reason="macOS limits no memory")
        ),
        (fail, UNREADABLE),
        (return_too_much, UNREADABLE),
        (return_no_json, UNREADABLE),
    ],
)
def test_failed_process_makes_the_calendar_invalid(task, reason, capfd, monkeypatch):
    monkeypatch.setattr(runner, "GRACE_SECONDS", 60)  # a loaded machine starts processes late

    with pytest.raises(CalendarParseError, match=reason):
        run(task, seconds=1 if reason == TOO_SLOW else PARSE_TIMEOUT_SECONDS)

    assert "secret" not in capfd.readouterr().err


def take_over(*pieces: bytes) -> None:
    """Act like a compromised process: send an arbitrary result, and never exit."""
    signal.setitimer(signal.ITIMER_REAL, 0)
    for chunk in pieces:
        inspect.currentframe().f_back.f_locals["sender"].send_bytes(chunk)
    time.sleep(600)


@pytest.mark.parametrize(
    "pieces",
    [
        [],
        [b"\xff"],
        [pickle.dumps(1)],
        [b"1"],
        [b"{}"],
        [b'[null, 1, "many"]'],
        [b"[null, 1, 1e9]"],
        [b"[null, 1, 2]", b"one"],
        [b'["Unknown", null, 0]'],
        [b'[["Unknown", "", 0], null, 0]'],
    ],
)
def test_compromised_process_does_not_block_the_worker(pieces, monkeypatch):
    monkeypatch.setattr(runner, "GRACE_SECONDS", 0.5)

    with pytest.raises(CalendarParseError, match=f"{UNREADABLE}|{TOO_SLOW}"):
        run(take_over, *pieces, seconds=0.5)


def process_and_parent() -> tuple[list[int], list[bytes]]:
    return [os.getpid(), os.getppid()], []


def test_each_file_is_parsed_in_a_new_process():
    ((first, server), _), ((second, same), _) = run(process_and_parent), run(process_and_parent)

    assert first != second
    assert server == same != os.getpid()
    assert not Path(f"/proc/{first}").exists()


def find_in_memory(pattern: bytes, *_: bytes) -> tuple[None, list[bytes]]:
    """Return what matches in the memory of this process. A pattern with a character class does not match itself."""
    result = []
    with Path("/proc/self/mem").open("rb", buffering=0) as memory:
        for line in Path("/proc/self/maps").read_text().splitlines():
            addresses, permissions = line.split()[:2]
            first, last = (int(address, 16) for address in addresses.split("-"))
            if permissions.startswith("rw"):
                memory.seek(first)
                result += re.findall(pattern, memory.read(last - first))
    return None, result


def test_processes_do_not_inherit_text_of_earlier_calendars():
    title = secrets.token_hex()
    pattern = f"{title[:-1]}[{title[-1]}]".encode()
    assert title.encode() in run(find_in_memory, pattern, title.encode())[1]

    for _ in range(3):
        sync_file(calendar(event(NINE, f"SUMMARY:{title}", uid=title)))

    assert run(find_in_memory, pattern) == (None, [])
