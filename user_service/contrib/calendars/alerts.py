"""Decides when a user is alerted that a calendar fails for a cause that only they can mend.

There is one alert until the calendar has synced without an error again. The notifications app delivers it.
"""

from dataclasses import replace

from user_service.contrib.calendars.coverage import can_block
from user_service.contrib.calendars.models import Alert, AlertState, Calendar
from user_service.contrib.calendars.sandbox.exceptions import (
    ACCESS_DENIED,
    CALENDAR_GONE,
    CALENDAR_NOT_FOUND,
    CALENDAR_NOT_SHOWN,
    NOT_LISTED,
    PASSWORD_REJECTED,
    PASSWORD_REQUIRED,
    READING_FORBIDDEN,
    RECONNECT,
    SELECTION_GONE,
    URL_NOT_FOUND,
    has_reason,
)

# Google and Outlook sometimes return 403 or 404 for a few minutes.
DENIAL_MINUTES = 60

_REJECTIONS = (PASSWORD_REJECTED, RECONNECT)
_DENIALS = (
    ACCESS_DENIED,
    CALENDAR_GONE,
    CALENDAR_NOT_FOUND,
    CALENDAR_NOT_SHOWN,
    NOT_LISTED,
    PASSWORD_REQUIRED,
    READING_FORBIDDEN,
    SELECTION_GONE,
    URL_NOT_FOUND,
)


def needs_owner(calendar: Calendar) -> bool:
    """Return whether a calendar can block its user, and has failed for a cause that only they can mend."""
    return can_block(calendar) and has_reason(calendar.sync_error, *_REJECTIONS, *_DENIALS)


def track(old: Calendar, synced: Calendar, now: int) -> Calendar:
    """Return the result of a sync with its alert. `old` is the calendar that it replaces."""
    return replace(synced, alert=_compute_alert(old, synced, now))


def _compute_alert(old: Calendar, synced: Calendar, now: int) -> Alert | None:
    has_recovered = not synced.has_failed and not synced.missing_as_of  # Google's holidays are always `missing`
    if has_recovered:
        return None
    if old.alert and old.alert.state == AlertState.DONE:
        return old.alert
    if old.alert is None and needs_owner(old):  # its failure was stored without an alert: an upgrade sends no emails
        return Alert(AlertState.DONE, now)
    if not needs_owner(synced):
        return None
    alert = old.alert or Alert(AlertState.WATCHING, now)
    is_confirmed = has_reason(synced.sync_error, *_REJECTIONS) or now >= alert.since + DENIAL_MINUTES
    return alert._replace(state=AlertState.DUE) if is_confirmed else alert


def get_confirmation_time(old: Calendar, failed: Calendar, now: int) -> int | None:
    """Return when a sync can confirm that a link is denied or gone for good, if an alert waits for that."""
    alert = _compute_alert(old, failed, now)
    return alert.since + DENIAL_MINUTES if alert and alert.state == AlertState.WATCHING else None


def is_due(calendar: Calendar, now: int) -> bool:
    alert = calendar.alert
    return alert is not None and alert.state == AlertState.DUE and alert.retry_at <= now and needs_owner(calendar)
