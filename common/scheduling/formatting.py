"""Query results as text, for pages and management commands."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from typing import NamedTuple
from zoneinfo import ZoneInfo

from django.utils.translation import gettext, gettext_noop

from common.domain import group
from common.domain.coverage import Gap, GapCause
from common.domain.group import EmptyReason
from common.domain.sync_status import ANONYMOUS_PARTICIPANT, GroupSyncStatus
from common.domain.timezones import format_rfc3339
from common.scheduling.models import CommonTime
from common.web.formatting import format_day, format_time_of_day, join_words

MAX_NAMES_IN_HEADING = 4
MAX_NAMES_IN_NOTES = 5

_EMPTY_REASONS = {
    group.NO_AVAILABILITY: gettext_noop("Nothing found: someone has no free time then."),
    group.NO_OVERLAP: gettext_noop("Nothing found: everyone has free time, but not at the same time."),
    group.TOO_SHORT: gettext_noop("Nothing found: the longest common time, %(longest_minutes)s minutes, is too short."),
}
_TOO_SHORT_WHEN_ALIGNED = gettext_noop(
    "Nothing found: counted from a start on a multiple of %(align)s minutes, the longest common time, "
    "%(longest_minutes)s minutes, is too short."
)
_BLOCKER_REASONS = {
    group.UNSET: gettext_noop("has not entered any free time yet"),
    group.WEEK: gettext_noop("usually not free then"),
    group.DATE: gettext_noop("not free on these dates"),
    group.CALENDAR: gettext_noop("busy in their calendar"),
}
_GAP_REASONS = {
    GapCause.UNREAD: gettext_noop("their calendar has not been read"),
    GapCause.EXPIRED: gettext_noop("their calendar is out of date"),
    GapCause.BEYOND: gettext_noop("their calendar has not been read that far"),
}


class _CalendarNote(NamedTuple):
    """The messages for one kind of incomplete calendar: one that names an attendee, and one that counts them."""

    named: str
    counted: str


_STALE_NOTE = _CalendarNote(
    gettext_noop("A calendar of %(name)s could not be synced lately. Its last sync was on %(as_of)s."),
    gettext_noop("People with a calendar that could not be synced lately: %(count)s."),
)
_UNREAD_NOTE = _CalendarNote(
    gettext_noop("A calendar of %(name)s has not been synced yet."),
    gettext_noop("People with a calendar that has not been synced yet: %(count)s."),
)
_BEYOND_NOTE = _CalendarNote(
    gettext_noop("A calendar of %(name)s is known until %(until)s only."),
    gettext_noop("People with a calendar that is not known until the end: %(count)s."),
)
_PARTIAL_NOTE = _CalendarNote(
    gettext_noop("A calendar of %(name)s is only partly synced."),
    gettext_noop("People with a calendar that is only partly synced: %(count)s."),
)
_GAP_NOTES = {
    GapCause.UNREAD: _CalendarNote(
        gettext_noop("A calendar of %(name)s has not been read, so none of their time is free."),
        gettext_noop("People who are not free because a calendar has not been read: %(count)s."),
    ),
    GapCause.EXPIRED: _CalendarNote(
        gettext_noop("A calendar of %(name)s is out of date, so none of their time is free."),
        gettext_noop("People who are not free because a calendar is out of date: %(count)s."),
    ),
    GapCause.BEYOND: _CalendarNote(
        gettext_noop("A calendar of %(name)s has only been read until %(until)s, so no later time is free."),
        gettext_noop("People who are not free until the end because a calendar has not been read that far: %(count)s."),
    ),
}


def to_datetime(minute: int, tz: ZoneInfo) -> datetime:
    """Return a minute as the API shows it: with a fixed UTC offset, which `%Z` formats as `UTC+01:00`."""
    return datetime.fromisoformat(format_rfc3339(minute, tz))


def get_display_names(emails: Iterable[str], names: Mapping[str, str]) -> dict[str, str]:
    """Return display names by email, sorted by name. An attendee who is not in `names` is shown by email.

    A name that several users in `names` have is followed by the email, such as `Ben (ben@example.org)`.
    """
    display_names = {email: names.get(email, email) for email in emails}
    if not names:
        return display_names
    if len(set(names.values())) < len(names):
        counts = Counter(names.values())
        display_names |= {email: f"{name} ({email})" for email, name in display_names.items() if counts[name] > 1}
    return dict(sorted(display_names.items(), key=lambda item: group.name_sort_key(item[1].casefold())))


def join_names(names: Sequence[str]) -> str:
    """Return names for a heading, such as `Ann, Ben and Cleo`. A larger group is only counted."""
    if len(names) > MAX_NAMES_IN_HEADING:
        return gettext("%(count)s people") % {"count": len(names)}
    return join_words(names)


def format_attendees(emails: Iterable[str], names: Mapping[str, str]) -> str:
    """Return the display names of attendees for a heading. Without attendees, return an empty string."""
    display_names = list(get_display_names(emails, names).values())
    return join_names(display_names) if display_names else ""


def format_empty_reason(reason: EmptyReason, align: int | None = None) -> str:
    """Return why nothing was found. `align` is the alignment of start times, if the request has one."""
    if reason.is_over:
        return gettext("Nothing found: no time is left in this period.")
    message = _TOO_SHORT_WHEN_ALIGNED if reason.code == group.TOO_SHORT and align else _EMPTY_REASONS[reason.code]
    return gettext(message) % {"longest_minutes": reason.longest_minutes, "align": align}


def format_blockers(common_time: CommonTime, names: Mapping[str, str]) -> list[tuple[str, str]]:
    """Return the name of each attendee who prevents common time, with the reason or, if unknown, an empty string."""
    reason = common_time.empty_reason
    if reason is None or not common_time.query.include_names:
        return []
    blockers = []
    for email, name in get_display_names(common_time.attendee_index.to_emails(reason.blockers), names).items():
        blocker_reason = reason.blocker_reasons.get(email)
        blockers.append((name, _format_blocker_reason(blocker_reason, email, common_time) if blocker_reason else ""))
    return blockers


def _format_blocker_reason(reason: str, email: str, common_time: CommonTime) -> str:
    gap = common_time.calendars.gaps.get(email) if common_time.calendars else None
    if gap is None or reason != group.CALENDAR:
        return gettext(_BLOCKER_REASONS[reason])
    if gap.cause == GapCause.BEYOND and gap.start > common_time.query.window.start:
        return gettext("busy in their calendar, or it has not been read that far")
    return gettext(_GAP_REASONS[gap.cause])


def format_empty_result(common_time: CommonTime, reason: EmptyReason, align: int | None = None) -> list[str]:
    """Return why nothing was found, and who prevents common time, for commands and the browsable API."""
    sentences = [format_empty_reason(reason, align)]
    blockers = [f"{email} ({why})" if why else email for email, why in format_blockers(common_time, {})]
    if blockers:
        sentences.append(f"Blocked by: {', '.join(blockers)}")
    return sentences


def list_partially_synced(calendars: GroupSyncStatus) -> list[str]:
    """Return the attendees with a partly synced calendar. The participant of an event is not named."""
    return ["someone" if email == ANONYMOUS_PARTICIPANT else email for email in calendars.partial]


def format_calendar_notes(common_time: CommonTime) -> list[str]:
    """Return warnings about calendars that block their users, or whose busy time may be missing from the result."""
    calendars = common_time.calendars
    if calendars is None:
        return []
    if ANONYMOUS_PARTICIPANT in calendars.partial:
        return [gettext("Someone’s calendar isn’t fully synced, which can block free times or hide appointments.")]

    tz = common_time.query.window.tz
    max_names = MAX_NAMES_IN_NOTES if common_time.query.include_names else 0
    sentences = []
    for note, emails in _group_by_note(calendars, include_names=common_time.query.include_names).items():
        for email, name in list(get_display_names(emails, common_time.names).items())[:max_names]:
            as_of, until = calendars.coverage.get(email, (None, None))
            if note == _GAP_NOTES[GapCause.BEYOND]:
                until = calendars.gaps[email].start
            values = {
                "name": name,
                "as_of": _format_time(as_of, tz),
                "until": _format_time(until, tz),
            }
            sentences.append(gettext(note.named) % values)
        if len(emails) > max_names:
            sentences.append(gettext(note.counted) % {"count": len(emails)})
    return sentences


def _group_by_note(calendars: GroupSyncStatus, *, include_names: bool) -> dict[_CalendarNote, list[str]]:
    """Return whom each note is about. Someone who is not free at all needs no other note."""
    gaps = calendars.gaps
    notes = {note: [email for email in gaps if gaps[email].cause == cause] for cause, note in _GAP_NOTES.items()}
    never_free = {email for email, gap in gaps.items() if gap.cause != GapCause.BEYOND}
    stale = calendars.stale
    if include_names:
        # Skip attendees whose `as_of` is None: they have no sync time to show, and the unread note covers them.
        stale = [email for email in stale if calendars.coverage[email][0] is not None]
    # A provider can stop publishing before the unread time starts.
    beyond = [
        email for email in calendars.beyond if email not in gaps or calendars.coverage[email][1] != gaps[email].start
    ]
    others = {
        _STALE_NOTE: stale,
        _UNREAD_NOTE: calendars.unread,
        _BEYOND_NOTE: beyond,
        _PARTIAL_NOTE: calendars.partial,
    }
    return notes | {note: [email for email in emails if email not in never_free] for note, emails in others.items()}


def format_gap(name: str, gap: Gap, tz: ZoneInfo) -> str:
    """Return a sentence that says why an attendee's calendar blocks them."""
    return gettext(_GAP_NOTES[gap.cause].named) % {"name": name, "until": _format_time(gap.start, tz)}


def _format_time(minute: int | None, tz: ZoneInfo) -> str:
    if minute is None:
        return ""
    time = to_datetime(minute, tz)
    return f"{format_day(time)} {time.year}, {format_time_of_day(time)}"
