"""The warnings that an organizer confirms before a series is booked or changed."""

from collections.abc import Mapping, Sequence
from zoneinfo import ZoneInfo

from django.utils.translation import gettext, ngettext

from common.domain.timezones import to_local
from common.web.formatting import format_day, join_words
from user_service.contrib.events.formatting import format_truncated_list
from user_service.contrib.events.models import Event, Slot
from user_service.contrib.events.services.rescheduling import BookingPreview


def format_warnings(preview: BookingPreview) -> list[str]:
    """Return a sentence for each consequence of a booking that the organizer did not ask for."""
    event, warnings = preview.event, []
    if preview.skipped:
        dates = _format_dates(event, preview.skipped)
        warnings.append(gettext("You are not free on %(dates)s, so the series skips these dates.") % {"dates": dates})
    if declined := preview.outcome.declined:
        result = ngettext(
            "%(names)s is invited to the other dates only.",
            "%(names)s are invited to the other dates only.",
            len(declined),
        )
        warnings += [*format_conflicts(event, declined), result % {"names": format_truncated_list(list(declined))}]
    return warnings + format_dropped_meetings(event, preview.dropped)


def format_conflicts(event: Event, conflicts: Mapping[str, Sequence[Slot]], tz: ZoneInfo | None = None) -> list[str]:
    """Return a sentence for each group of participants who are not free on the same dates."""
    names_by_dates: dict[str, list[str]] = {}
    for name, meetings in conflicts.items():
        names_by_dates.setdefault(_format_dates(event, meetings, tz), []).append(name)
    return [
        ngettext("On %(dates)s, %(names)s isn’t free.", "On %(dates)s, %(names)s aren’t free.", len(names))
        % {"dates": dates, "names": format_truncated_list(names)}
        for dates, names in names_by_dates.items()
    ]


def format_dropped_meetings(event: Event, meetings: Sequence[Slot]) -> list[str]:
    """Return a sentence that names the dates, or nothing if there are none."""
    if not meetings:
        return []
    return [gettext("The series loses %(dates)s.") % {"dates": _format_dates(event, meetings)}]


def _format_dates(event: Event, meetings: Sequence[Slot], tz: ZoneInfo | None = None) -> str:
    """Return the dates in `tz`, by default the event's time zone."""
    return join_words([format_day(to_local(start, tz or event.tz)) for start, _ in meetings])
