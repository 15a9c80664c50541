"""Read the calendars that are due. `reading` fetches and parses foreign content, in processes of its own."""

import hashlib
import logging
import math
import os
import re
import secrets as random_secrets
import time
import zlib
from collections.abc import Callable, Collection, Mapping
from dataclasses import replace
from itertools import islice
from typing import Any

import orjson
from django.conf import settings

from common.domain.intervals import FOREVER, Intervals, clip, merge, pack, unpack
from common.domain.timezones import DAY, DAY_MINUTES, MINUTE
from user_service.contrib.calendars import models
from user_service.contrib.calendars.connect.providers import get_oauth_app
from user_service.contrib.calendars.crypto import decrypt_credentials, encrypt_credentials
from user_service.contrib.calendars.exceptions import ProviderNotConfigured
from user_service.contrib.calendars.models import Calendar, MissingCalendar
from user_service.contrib.calendars.sandbox import exceptions
from user_service.contrib.calendars.sandbox import files as sandbox_files
from user_service.contrib.calendars.sandbox.clients import caldav, http, oauth
from user_service.contrib.calendars.sandbox.exceptions import (
    CalendarParseError,
    RetryableSyncError,
    SyncError,
    UserActionRequired,
)
from user_service.contrib.calendars.sandbox.files import MAX_BYTES, parse_calendars
from user_service.contrib.calendars.sandbox.recurrence import MAX_BUSY_TIMES
from user_service.contrib.calendars.sandbox.runner import run_in_sandbox
from user_service.contrib.calendars.services import current_minute
from user_service.models import User

DAYS_BACK, DAYS_AHEAD = 1, 400
MAX_PAUSE = 6 * 60  # minutes
SPREAD = 0.1  # of a pause, at random: otherwise all calendars would be read at once
# Google and Outlook write the time of the request into each event. Busy time depends on none of these.
_STAMP = re.compile(rb"^(?:CREATED|DTSTAMP|LAST-MODIFIED):\d{8}T\d{6}Z", re.MULTILINE)

# The last successful read of one calendar in an account: its busy time, and the number of unread events.
Part = tuple[Intervals, int]

logger = logging.getLogger(__name__)


def get_sync_window() -> tuple[int, int]:
    """Return the minutes between which calendars are read: whole days, so that the window moves once a day."""
    today = current_minute() - current_minute() % DAY_MINUTES
    return today - DAYS_BACK * DAY_MINUTES, today + (DAYS_AHEAD + 1) * DAY_MINUTES


def sync(calendar: Calendar, user: User) -> Calendar:
    start, end = get_sync_window()
    try:
        result = SOURCES[calendar.kind](calendar, user, start, end)
    except SyncError as fault:
        return _postpone(fault.calendar or calendar, fault)
    pause = DAY_MINUTES if calendar.kind == models.UPLOAD else settings.CALENDAR_SECONDS / 60
    failures = result.failures if result.failures > calendar.failures else 0
    if failures:  # there was no time for all of it
        pause = min(2**calendar.failures, pause)
    next_read = max(result.next_read or 0, current_minute() + _spread(pause))
    return replace(result, state=models.OK, reason="", failures=failures, as_of=current_minute(), next_read=next_read)


def _postpone(calendar: Calendar, fault: SyncError) -> Calendar:
    """Return a calendar that could not be read, with the reason and the time of the next attempt."""
    if calendar.kind == models.UPLOAD:  # the file stays as it is
        return replace(calendar, state=models.REFUSED, reason=fault.reason, next_read=None, kept=b"")
    first = 1 if isinstance(fault, exceptions.TransientSyncError) else settings.CALENDAR_SECONDS / 60
    pause = DAY_MINUTES if isinstance(fault, UserActionRequired) else min(first * 2**calendar.failures, MAX_PAUSE)
    if isinstance(fault, exceptions.OperatorActionRequired):
        logger.error("Calendars of the kind %s need action by the operator: %s", calendar.kind, fault.reason)
    return replace(
        calendar,
        state=models.REFUSED if isinstance(fault, UserActionRequired) else models.FAILING,
        reason=fault.reason,
        failures=min(calendar.failures + 1, 10),
        next_read=current_minute() + _spread(max(pause, fault.retry_after / 60)),
    )


def _spread(minutes: float) -> int:
    return max(1, math.ceil(minutes * (1 + SPREAD * random_secrets.randbelow(100) / 100)))


def sync_file(calendar: Calendar, user: User, start: int, end: int, *contents: bytes) -> Calendar:
    """Read a calendar file or, without one, what is stored of it: an upload, or the part that the last read kept."""
    files = list(contents) or [zlib.decompressobj().decompress(calendar.kept, MAX_BYTES + 1)]
    [(fault, busy, unread, until)], [kept] = _read_calendars([files], calendar, user, start, end)
    if fault:
        raise CalendarParseError(fault)
    return replace(calendar, busy=_to_intervals(busy), covers=(start, until), kept=kept, unread_events=unread)


def read_feed(calendar: Calendar, user: User, start: int, end: int) -> Calendar:
    """Read a feed, unless its busy time is surely the same as after the last read.

    Once a day, when the window moves, it is read as a whole, so that a better parser reaches all feeds.
    """
    question = f"{user.timezone} {calendar.owner} {calendar.tentative} {start} {end} "
    # Earlier releases keep the events, and leave the digest as it was.
    known = "" if calendar.kept else calendar.digest
    validators = calendar.validators if known.startswith(question) else ("", "")
    url = decrypt_credentials(calendar, user)["url"]
    found, contents = run_in_sandbox(
        http.FETCH_SECONDS, RetryableSyncError, http.fetch_feed, get_network_policy(), url, *validators
    )
    if not contents:
        return calendar
    digest = question + hashlib.sha256(_STAMP.sub(b"", contents[0])).hexdigest()
    calendar = replace(calendar, validators=tuple(found), digest=digest)
    return calendar if digest == known else replace(sync_file(calendar, user, start, end, *contents), kept=b"")


def read_caldav(calendar: Calendar, user: User, start: int, end: int) -> Calendar:
    """Read the calendars of a CalDAV account that have changed. The server is asked for whole days."""
    secret, stored = decrypt_credentials(calendar, user), orjson.loads(calendar.progress or b"{}")
    notes = stored.get("notes", {})
    # All-day events begin at another time in another time zone.
    state = notes["state"] if notes.get("timezone") == user.timezone else {}
    days = range(start * MINUTE // DAY, -(-end * MINUTE // DAY))
    credentials = http.Credentials(secret["username"], secret["password"])
    arguments = get_network_policy(), secret["url"], credentials, state, days, secret.get("calendars", [])
    found, texts = run_in_sandbox(caldav.CALDAV_SECONDS, RetryableSyncError, caldav.fetch_account, *arguments)
    state, counts = found["state"], found["counts"]
    names = {url: name for url, (name, is_counted) in found["names"].items() if is_counted}
    missing = {url: SyncError.unpack(*fault) for url, fault in found["faults"].items()}
    parts, _ = find_parts(calendar, stored, names)
    left = iter(texts)
    files = [list(islice(left, count)) for count in counts.values()]
    readings, _ = _read_calendars(files, calendar, user, start, end, *state["addresses"]) if files else ([], [])
    for url, (fault, busy, unread, _) in zip(counts, readings, strict=True):
        if fault:
            missing[url] = CalendarParseError(fault)
        else:
            parts[url] = _to_intervals(busy), unread
    state["seen"] = {url: version for url, version in state["seen"].items() if url not in missing}
    notes = {"state": state, "timezone": user.timezone, "names": encrypt_credentials(found["names"], calendar, user)}
    if len(missing) == len(names):  # the next read begins with another one
        fault = next(iter(missing.values()))
        fault.calendar = replace(calendar, progress=orjson.dumps(stored | {"notes": notes}))
        raise fault
    failures = min(calendar.failures + 1, 10) if state["next"] and counts else 0
    calendar = replace(calendar, covers=(start, end), kept=b"", failures=failures)
    return combine(calendar, parts, missing, names, notes)


def read_connected(calendar: Calendar, user: User, start: int, end: int) -> Calendar:
    """Read the busy times of an account at Google or Microsoft, and store its new tokens with them.

    Google limits the number of requests: the next weeks are read each time, and the far ones once a day.
    """
    secret, stored = decrypt_credentials(calendar, user), orjson.loads(calendar.progress or b"{}")
    if "refresh_token" not in secret:
        raise UserActionRequired("It is not connected yet.")
    try:
        app = get_oauth_app(calendar.kind)
    except ProviderNotConfigured as fault:
        raise exceptions.OperatorActionRequired(str(fault.detail)) from None
    seconds, notes = int(time.time()), stored.get("notes", {})
    known, are_all_read = find_parts(calendar, stored, secret.get("calendars", [oauth.PRIMARY_CALENDAR]))
    before = {name: busy for name, (busy, _) in known.items()}
    is_near = calendar.kind == models.GOOGLE and are_all_read and seconds < notes.get("far_due", 0)
    until = start + oauth.GOOGLE_MINUTES if is_near else end
    window = oauth.SyncWindow(start, until, user.timezone, calendar.tentative != models.FREE)
    found, _ = run_in_sandbox(
        oauth.ACCOUNT_SECONDS, RetryableSyncError, oauth.fetch_account, app, secret, seconds, before, window
    )
    calendar = replace(calendar, secret=encrypt_credentials(found["secret"], calendar, user))
    missing = {name: SyncError.unpack(*fault) for name, fault in found["faults"].items()}
    if not found["read"]:
        first = next(iter(missing.values()))
        first.calendar = calendar
        raise first
    until = found["until"]
    if is_near:
        until = max(until, calendar.covers[1]) if calendar.covers else until
    elif until == end:
        notes = {"far_due": seconds + 60 * DAY_MINUTES}
    parts = known | {name: (_to_intervals(busy), unread) for name, (busy, unread) in found["read"].items()}
    return combine(replace(calendar, covers=(start, until)), parts, missing, secret.get("names", {}), notes)


# Each reads a calendar of a user between two minutes since 1970, or raises CalendarFault.
SOURCES: dict[str, Callable[..., Calendar]] = {
    models.UPLOAD: sync_file,
    models.FEED: read_feed,
    models.CALDAV: read_caldav,
    models.GOOGLE: read_connected,
    models.MICROSOFT: read_connected,
}


def get_network_policy() -> http.NetworkPolicy:
    """Return the settings that limit which servers calendars are fetched from."""
    return http.NetworkPolicy(tuple(settings.CALENDAR_PRIVATE_NETWORKS), os.environ.get("REQUESTS_CA_BUNDLE"))


def _read_calendars(
    files: list[list[bytes]], calendar: Calendar, user: User, start: int, end: int, *addresses: str
) -> tuple[Any, list[bytes]]:
    """Return what `read_calendars` does. `addresses` are emails under which the server knows the user."""
    emails = [user.email, *filter(None, calendar.owner.split(",")), *addresses]
    arguments = files, emails, user.timezone, start, end, calendar.tentative != models.FREE
    return run_in_sandbox(sandbox_files.PARSE_SECONDS, CalendarParseError, parse_calendars, *arguments)


def _to_intervals(busy: list[list[int]]) -> Intervals:
    return tuple((first, last) for first, last in busy)


def find_parts(calendar: Calendar, progress: Mapping[str, Any], names: Collection[str]) -> tuple[dict[str, Part], bool]:
    """Return the stored part of each calendar of an account, by name, and whether all of them have been read."""
    stored = progress.get("parts", {})
    # Earlier releases stored the busy time of all calendars as one.
    unknown = (calendar.busy if calendar.state != models.WAITING and not stored else ()), 0
    keys = {name: _make_key(name) for name in names}
    parts = {name: (unpack(stored[key][0]), stored[key][1]) if key in stored else unknown for name, key in keys.items()}
    return parts, stored.keys() >= set(keys.values())


def combine(
    calendar: Calendar,
    parts: Mapping[str, Part],
    missing: Mapping[str, SyncError],
    shown: Mapping[str, str],
    notes: dict[str, Any],
) -> Calendar:
    """Return an account with the busy time of all its calendars, by their name there.

    `missing` has the faults of calendars that could not be read: their part is the last known one. `shown` has the
    names to show to the owner. The next read is not before the time that a fault asks for. Raise UnreadableCalendar if
    there are too many busy times.
    """
    start = calendar.covers[0] if calendar.covers else 0
    parts = {name: (tuple(clip(busy, start, FOREVER)), unread) for name, (busy, unread) in parts.items()}
    busy = merge(interval for part, _ in parts.values() for interval in part)
    if len(busy) > MAX_BUSY_TIMES:
        raise CalendarParseError(f"It has more than {MAX_BUSY_TIMES:,} separate busy times.")
    packed = {_make_key(name): (pack(part), unread) for name, (part, unread) in parts.items()}
    wait = max((fault.retry_after for fault in missing.values()), default=0)
    return replace(
        calendar,
        busy=busy,
        unread_events=sum(unread for _, unread in parts.values()),
        missing=tuple(MissingCalendar(shown.get(name, name), fault.reason) for name, fault in missing.items()),
        next_read=math.ceil((time.time() + wait) / 60),
        progress=orjson.dumps({"parts": packed, "notes": notes}),
    )


def _make_key(name: str) -> str:
    """Return the key of a calendar among the stored parts. Its name may be the address of another person."""
    return hashlib.sha256(name.encode()).hexdigest()[:16]
