"""The text of invitations, in the active language and the recipient's time zone."""

from collections.abc import Collection
from datetime import date
from zoneinfo import ZoneInfo

from django.utils import timezone
from django.utils.translation import gettext, pgettext

from common.clock import current_minute
from common.domain import timezones
from common.domain.timezones import to_local
from common.web.formatting import format_day, format_slot, join_words
from user_service.contrib.events.formatting import (
    format_schedule,
    format_series_exceptions,
    format_truncated_list,
    get_upcoming_dates,
)
from user_service.contrib.events.models import Event, move_slot
from user_service.contrib.notifications.models import MeetingDetails, Roster

MAX_ATTENDEES_SHOWN = 20


def format_meeting_time(event: Event, timezone_name: str, declined_dates: Collection[date] = ()) -> str:
    """Return the scheduled time, such as `Tue 8 Jan, 12:00 to 13:00 (Europe/Berlin)`, then one line per exception.

    A series is shown from the next date that the reader has not declined, and names the dates that they miss.
    """
    if event.slot and event.all_day_date(event.slot):  # an all-day meeting has the same date everywhere
        tz, suffix = event.tz, ""
    else:
        tz, suffix = timezones.get_timezone(timezone_name), f" ({timezone_name})"
    now = timezone.now()
    schedule = format_schedule(event.without_dates(declined_dates), tz, now)
    exceptions = format_series_exceptions(event, tz, now)
    declined_values = {day.isoformat() for day in declined_dates}
    dates = get_upcoming_dates(event, tz, now) if declined_dates else []
    if labels := [day.label for day in dates if day.has_meeting and day.value in declined_values]:
        exceptions.append(gettext("Without you: %(dates)s") % {"dates": join_words(labels)})
    return "\n".join([f"{schedule}{suffix}", *exceptions])


def format_next_slot(event: Event, timezone_name: str) -> str:
    """Return the time of the next meeting, with which `format_meeting_time` begins."""
    slot = event.next_meeting(timezone.now())
    assert slot, "the event is scheduled"
    return format_slot(slot, event.tz if event.all_day_date(slot) else timezones.get_timezone(timezone_name))


def format_changes(old: MeetingDetails, new: MeetingDetails, tz: ZoneInfo) -> str:
    """Return which details have changed, and which dates of a series. The email shows the new values below that."""
    is_rescheduled = new.is_rescheduled_from(old)
    changes = [
        (pgettext("what changed", "time"), is_rescheduled),
        (pgettext("what changed", "title"), old.title != new.title),
        (pgettext("what changed", "location"), old.place != new.place),
        (pgettext("what changed", "description"), old.description != new.description),
    ]
    lines = []
    if names := [name for name, is_changed in changes if is_changed]:
        lines.append(gettext("What changed: %(details)s") % {"details": join_words(names)})
    if not is_rescheduled:
        if removed := _format_missing_days(old, new, tz):
            lines.append(gettext("Removed from your calendar: %(days)s") % {"days": format_truncated_list(removed)})
        if added := _format_missing_days(new, old, tz):
            lines.append(gettext("Added to your calendar: %(days)s") % {"days": format_truncated_list(added)})
    return "\n".join(lines)


def format_previous_time(old: MeetingDetails, new: MeetingDetails, tz: ZoneInfo) -> str:
    """Return when the next meeting that has changed would have been, or "" unless it was rescheduled."""
    if not new.is_rescheduled_from(old):
        return ""
    now = current_minute()
    unchanged_starts = new.starts if new.duration == old.duration else ()
    next_start = next((start for start in old.starts if start > now and start not in unchanged_starts), old.start)
    return format_slot(move_slot((old.start, old.end), next_start, tz), tz)


def format_attendees(roster: Roster) -> str:
    """Return the attendees, such as `Ann, Ben and 2 more`, or "" if none has a name."""
    names = list(roster.attendee_names[:MAX_ATTENDEES_SHOWN])
    if not names:
        return ""
    if hidden_count := len(roster.attendee_names) - len(names) + roster.unnamed_count:
        names.append(gettext("%(count)s more") % {"count": hidden_count})
    return join_words(names)


def _format_missing_days(details: MeetingDetails, other: MeetingDetails, tz: ZoneInfo) -> list[str]:
    """Return the upcoming dates of `details` that `other` does not have."""
    now = current_minute()
    return [format_day(to_local(start, tz)) for start in details.starts if start > now and start not in other.starts]
