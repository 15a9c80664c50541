"""The moved dates of release 1.8, which made a separate meeting of each.

They stay separate, because their UIDs are in people's calendars. Such a meeting and its series link to each other, and
declining the series declines it too. No other change of the series reaches it.
"""

from contextlib import suppress
from functools import partial

from django.utils import timezone
from django.utils.translation import gettext

from common.domain.timezones import get_timezone, to_epoch_minutes, to_local
from common.exceptions import UnknownEvent
from common.web.formatting import format_day_and_time, join_words
from user_service.contrib.meetings import store
from user_service.contrib.meetings.models import Event, EventAggregate, Participant, change_rules
from user_service.contrib.meetings.models.change_rules import IfBusy
from user_service.contrib.meetings.permissions import Credentials
from user_service.contrib.meetings.services.changes import change_meeting


def decline_detached_dates(series: Event, user: Participant) -> None:
    """Decline the upcoming detached dates of a series, for a user who declines that series."""
    for detached in series.detached_dates.values():
        with suppress(UnknownEvent):  # the meeting was canceled
            change_meeting(detached.meeting_id, partial(_decline, user), IfBusy.BOOK)


def get_original_series(meeting: Event, credentials: Credentials) -> Event | None:
    """Return the series of a detached date, if the visitor is the organizer or attends that series.

    Its id is a credential, which someone who was invited only to the meeting must not get.
    """
    series = store.get_or_none(meeting.original_date.series_id) if meeting.original_date else None
    if series and (credentials.is_organizer(meeting) or credentials.get_own_participant(series)):
        return series.event
    return None


def format_detached_warning(series: Event, timezone_name: str) -> str:
    """Return a warning that names the upcoming dates that a change of the series does not reach, or ""."""
    now = to_epoch_minutes(timezone.now())
    starts = sorted(detached.start for detached in series.detached_dates.values() if detached.start > now)
    if not starts:
        return ""
    tz = get_timezone(timezone_name or series.timezone)
    dates = join_words([format_day_and_time(to_local(start, tz)) for start in starts])
    return gettext("This does not change %(dates)s. Such a moved date has a page of its own.") % {"dates": dates}


def _decline(user: Participant, meeting: EventAggregate) -> EventAggregate:
    """Decline a meeting, unless it is over, or the user is its organizer or does not attend it."""
    now = timezone.now()
    for participant in meeting.user_participants:
        is_same_user = (participant.user_id, participant.email) == (user.user_id, user.email)
        if is_same_user and meeting.event.upcoming_meetings(now) and not meeting.event.is_organized_by(participant):
            return change_rules.decline(meeting, participant, now)
    return meeting
