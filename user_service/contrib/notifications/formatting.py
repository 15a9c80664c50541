"""The text of invitations, in the active language and the recipient's time zone."""

from django.utils import timezone
from django.utils.translation import gettext

from common.clock import current_minute
from common.domain import timezones
from common.domain.timezones import to_local
from common.web.formatting import format_day, format_slot, join_words
from user_service.contrib.events.formatting import format_schedule, format_series_exceptions, format_truncated_list
from user_service.contrib.events.models import Event, move_slot
from user_service.contrib.notifications.models import MeetingDetails, Roster

MAX_ATTENDEES_SHOWN = 20


def format_meeting_time(event: Event, timezone_name: str) -> str:
    """Return the scheduled time, such as `Tue 8 Jan, 12:00 to 13:00 (Europe/Berlin)`, then one line per exception."""
    if event.slot and event.all_day_date(event.slot):  # an all-day meeting has the same date everywhere
        tz, suffix = event.tz, ""
    else:
        tz, suffix = timezones.get_timezone(timezone_name), f" ({timezone_name})"
    now = timezone.now()
    schedule = format_schedule(event, tz, now)
    exceptions = format_series_exceptions(event, tz, now)
    return "\n".join([f"{schedule}{suffix}", *exceptions])


def format_changes(old: MeetingDetails, new: MeetingDetails, new_time: str, timezone_name: str) -> str:
    """Return one line for each change. `new_time` is the result of `format_meeting_time`."""
    tz = timezones.get_timezone(timezone_name)
    now = current_minute()
    upcoming_old = [start for start in old.starts if start > now]
    upcoming_new = [start for start in new.starts if start > now]

    def format_days(starts: list[int]) -> str:
        return format_truncated_list([format_day(to_local(start, tz)) for start in starts])

    lines = []
    is_rescheduled = set(old.starts).isdisjoint(new.starts) or old.duration != new.duration
    if is_rescheduled:
        old_slot = move_slot((old.start, old.end), upcoming_old[0] if upcoming_old else old.start, tz)
        lines.append(gettext("New time: %(time)s") % {"time": new_time.splitlines()[0]})
        lines.append(gettext("Until now: %(time)s") % {"time": format_slot(old_slot, tz)})
    else:
        if removed := [start for start in upcoming_old if start not in new.starts]:
            lines.append(gettext("Not on %(days)s") % {"days": format_days(removed)})
        if added := [start for start in upcoming_new if start not in old.starts]:
            lines.append(gettext("Also on %(days)s") % {"days": format_days(added)})
    if old.place != new.place:
        lines.append(gettext("New place: %(place)s") % {"place": new.place or "–"})
    if old.title != new.title:
        lines.append(gettext("New title: %(title)s") % {"title": new.title})
    return "\n".join(lines)


def format_attendees(roster: Roster) -> str:
    """Return the attendees, such as `Ann, Ben and 2 more`, or "" if none has a name."""
    names = list(roster.attendee_names[:MAX_ATTENDEES_SHOWN])
    if not names:
        return ""
    if hidden_count := len(roster.attendee_names) - len(names) + roster.unnamed_count:
        names.append(gettext("%(count)s more") % {"count": hidden_count})
    return join_words(names)
