"""Days, times and lengths in words for people."""

from collections.abc import Collection, Mapping, Sequence
from datetime import date, datetime
from itertools import pairwise
from zoneinfo import ZoneInfo

from django.utils.translation import gettext, gettext_noop, ngettext

from common.domain import week
from common.domain.recurrence import FORTNIGHTLY, MONTHLY, WEEKLY
from common.domain.timezones import DAY_MINUTES, EPOCH, MINUTE, to_local
from common.web.formatting import format_day, format_slot, format_weekday, join_words
from common.web.i18n import BRITISH
from user_service.contrib.events.models import Event, EventAggregate, Slot

MAX_ITEMS_SHOWN = 4  # dates or people
_REPEATS = {
    WEEKLY: gettext_noop("%(time)s, then every week until %(day)s"),
    FORTNIGHTLY: gettext_noop("%(time)s, then every two weeks until %(day)s"),
    MONTHLY: gettext_noop("%(time)s, then every month until %(day)s"),
}


def format_days(event: Event, language: str = BRITISH) -> str:
    """Return the dates or weekdays, such as `Tue 8 Jan or Wed 9 Jan`."""
    if not event.dates:
        return join_words([format_weekday(week.DAYS[day]) for day in event.weekdays], gettext("or"))
    if len(event.dates) <= MAX_ITEMS_SHOWN:
        return join_words([format_day(day, language).replace(",", "") for day in event.dates], gettext("or"))
    first, last = (format_day(day, language) for day in (event.dates[0], event.dates[-1]))
    values = {"count": len(event.dates), "first": first, "last": last}
    return gettext("%(count)s days from %(first)s to %(last)s") % values


def format_truncated_list(words: Sequence[str]) -> str:
    """Join the first words of a list, and say how many more there are."""
    more = len(words) - MAX_ITEMS_SHOWN
    return join_words([*words[:MAX_ITEMS_SHOWN], gettext("%(count)s more") % {"count": more}] if more > 0 else words)


def format_schedule(event: Event, zone: ZoneInfo, now: datetime, language: str = BRITISH) -> str:
    """Return the agreed time, such as `Tue 8 Jan, 12:00 to 13:00, then every week until Tue 26 Mar`, or ""."""
    meeting = event.next_meeting(now)
    time = format_slot(meeting, zone, language) if meeting else ""
    if event.series is None:
        return time
    last = to_local(event.meetings[-1][0], zone)
    return gettext(_REPEATS[event.series.repeat]) % {"time": time, "day": format_day(last, language)}


def get_upcoming_dates(
    event: Event, zone: ZoneInfo, now: datetime, language: str = BRITISH
) -> list[tuple[str, bool, str]]:
    """Return each coming date of a series: its name, if there is a meeting, and the date in the event's time zone."""
    meetings = {*event.meetings}
    return [
        (format_day(to_local(each[0], zone), language), each in meetings, str(day))
        for day, each in event.all_occurrences.items()
        if EPOCH + each[1] * MINUTE > now
    ]


def format_series_exceptions(event: Event, zone: ZoneInfo, now: datetime, language: str = BRITISH) -> list[str]:
    """Return the dates without a meeting, and those from which on the clock of `zone` shows another time."""
    skipped = [name for name, is_held, _ in get_upcoming_dates(event, zone, now, language) if not is_held]
    texts = [gettext("No meeting on %(days)s") % {"days": format_truncated_list(skipped)}] if skipped else []
    coming = [meeting for meeting in event.meetings if EPOCH + meeting[1] * MINUTE > now]
    for before, after in pairwise(coming):
        if not event.all_day_date(after) and to_local(before[0], zone).time() != to_local(after[0], zone).time():
            texts.append(gettext("From %(time)s") % {"time": format_slot(after, zone, language)})
    return texts


def format_absences(record: EventAggregate, zone: ZoneInfo, now: datetime, language: str = BRITISH) -> list[str]:
    """Return who cannot come to which coming dates of a series, such as `Without Ben and Cleo: Tue 15 Jan`."""
    absences = {answer.name: {*map(str, answer.absences)} for answer in record.answers.values() if answer.absences}
    dates = get_upcoming_dates(record.event, zone, now, language) if absences else []
    missing = {shown: [name for name in absences if day in absences[name]] for shown, is_held, day in dates if is_held}
    text = gettext("Without %(names)s: %(dates)s")
    return [text % {"names": join_words(names), "dates": shown} for shown, names in missing.items() if names]


def format_duration(minutes: int) -> str:
    """Return a length of time, such as `1½ hours`."""
    if minutes == DAY_MINUTES:
        return gettext("a whole day")
    hours, rest = divmod(minutes, 60)
    fraction = {0: "", 15: "¼", 30: "½", 45: "¾"}.get(rest)
    if not hours or fraction is None:
        return gettext("%(count)s minutes") % {"count": minutes}
    return ngettext("%(count)s hour", "%(count)s hours", -(-minutes // 60)) % {"count": f"{hours}{fraction}"}


def format_slot_value(slot: tuple[int, int]) -> str:
    """Return a stretch of time as the forms of the page send it."""
    return "/".join((EPOCH + minute * MINUTE).isoformat() for minute in slot)


def format_meetings_value(dates: Mapping[date, Slot], meetings: Collection[Slot]) -> str:
    """Return these of an event's `agreed_dates` as forms send them: the first one, and the dates without any."""
    skipped = (str(day) for day, each in dates.items() if each not in meetings)
    return "/".join([format_slot_value(min(meetings)), *skipped]) if meetings else ""


def format_day_hours(free: int) -> str:
    """Return the free quarters of a day, such as `09:00 to 12:00, 14:00 to 15:30`, or "" if there are none."""
    times = gettext("%(start)s to %(end)s")
    runs = (map(week.format_time, run) for run in week.to_runs(free))
    return ", ".join(times % {"start": start, "end": end} for start, end in runs)
