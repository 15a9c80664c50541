"""The email about a calendar that only its user can mend. `calendars.alerts` decides when one is due.

Delivery is at least once, with the same Message-ID.
"""

import logging
import smtplib
import threading
from contextlib import suppress
from dataclasses import replace
from email.message import EmailMessage
from urllib.parse import quote

from django.utils.translation import gettext, override

from common.api.emails import to_ascii_email
from common.clock import current_minute
from common.config.optional_apps import is_enabled
from common.domain.timezones import DAY_MINUTES, get_timezone, to_local
from common.ical import files as ical
from common.web.formatting import format_day, format_time_of_day
from common.web.i18n import BRITISH, translate_message
from user_service.audit import identify_user
from user_service.contrib.calendars import alerts, store
from user_service.contrib.calendars.coverage import compute_coverage
from user_service.contrib.calendars.models import Alert, AlertState, Calendar
from user_service.contrib.meetings.links import build_public_url
from user_service.contrib.notifications import clients, emails
from user_service.contrib.notifications.content import Content
from user_service.contrib.notifications.models import Link
from user_service.exceptions import TooManyChanges, UserLocked
from user_service.models import User

RETRY_MINUTES = 2 * 60
GIVE_UP_MINUTES = 4 * DAY_MINUTES

logger = logging.getLogger(__name__)


def send_due(stop: threading.Event) -> None:
    """Send the alerts that are due.

    Raises:
        OSError: The SMTP server is down.
        ServiceUnavailable: Redis is down.
    """
    for user, calendar in store.iter_failing_calendars():
        if stop.is_set():
            return
        if calendar.alert and alerts.is_due(calendar, current_minute()):
            with clients.connect() as smtp, suppress(UserLocked, TooManyChanges):
                _send(smtp, user, calendar, calendar.alert)


def _send(smtp: smtplib.SMTP, user: User, calendar: Calendar, alert: Alert) -> None:
    """Store the attempt first, so that no other worker sends it too, and it is retried if this process dies."""
    now = current_minute()
    attempt = alert._replace(retry_at=now + RETRY_MINUTES)
    if not _replace_alert(user, calendar, alert, attempt):
        return
    try:
        clients.send_message(smtp, _build_message(user, calendar, alert), to_ascii_email(user.email))
    except clients.MESSAGE_ERRORS as exc:
        message = "The mail server rejected an email about a calendar of %s: %s"
        logger.warning(message, identify_user(user.id), clients.format_error(exc))
        if not clients.is_unknown_mailbox(exc) and now < alert.since + GIVE_UP_MINUTES:
            return
    else:
        logger.info("The mail server accepted an email about a calendar of %s", identify_user(user.id))
    _replace_alert(user, calendar, attempt, attempt._replace(state=AlertState.DONE))


def _replace_alert(user: User, calendar: Calendar, old: Alert, new: Alert) -> bool:
    """Return whether the stored calendar still had the old alert."""
    return store.rewrite_calendar(
        user.email, calendar.name, lambda current: replace(current, alert=new) if current.alert == old else current
    )


def _build_message(user: User, calendar: Calendar, alert: Alert) -> EmailMessage:
    message = emails.start_message(to_ascii_email(user.email), ical.build_uid(user.id, calendar.name, str(alert.since)))
    with override(user.language or BRITISH):
        emails.set_content(message, _build_content(user, calendar))
    return message


def _build_content(user: User, calendar: Calendar) -> Content:
    now, coverage = current_minute(), compute_coverage(calendar)
    consequence = gettext("You aren’t offered for meetings until you mend or remove this calendar.")
    if coverage.expires_at and not coverage.find_gap(now, now + 1):
        time = to_local(coverage.expires_at, get_timezone(user.timezone))
        deadline = f"{format_day(time)}, {format_time_of_day(time)} ({user.timezone})"
        consequence = gettext(
            "Mend or remove this calendar by %(deadline)s, or you will no longer be offered for meetings."
        ) % {"deadline": deadline}
    page_url = build_public_url(None, f"/week/{quote(user.email, safe='@')}/calendars")
    title = gettext("W2Meet can’t read your calendar “%(name)s”") % {"name": calendar.name}
    return Content(
        subject=title,
        title=title,
        summary=f"{translate_message(calendar.sync_error)}\n{consequence}",
        buttons=[Link(gettext("Check your calendars"), page_url)] if is_enabled("pages") else [],
        footnote=gettext("We won’t email you about this calendar again until it has worked in between."),
    )
