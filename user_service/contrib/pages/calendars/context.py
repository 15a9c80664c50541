"""The template context of the calendars page, and of the notice that leads to it after a failed sync."""

from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple
from urllib.parse import urlencode
from zoneinfo import ZoneInfo

from django.forms import Form
from django.utils.translation import gettext, gettext_lazy

from common.clock import current_minute
from common.domain.timezones import to_local
from common.exceptions import ServiceUnavailable
from user_service.contrib.calendars.connect.services import build_connect_path
from user_service.contrib.calendars.coverage import compute_coverage
from user_service.contrib.calendars.crypto import DECRYPTION_FAILED
from user_service.contrib.calendars.models import (
    OAUTH_KINDS,
    Calendar,
    CalendarKind,
    CalendarState,
    TentativePolicy,
)
from user_service.contrib.calendars.sandbox.clients.oauth import PROVIDER_NAMES
from user_service.contrib.calendars.sandbox.exceptions import (
    NO_GOOGLE_HOLIDAYS,
    PASSWORD_REJECTED,
    SELECTION_GONE,
    has_reason,
)
from user_service.contrib.calendars.services import get_calendars_with_errors
from user_service.contrib.pages.calendars.forms import PasswordForm
from user_service.contrib.pages.paths import calendars_path
from user_service.exceptions import UnknownUser
from user_service.store import users as user_store
from user_service.store.availability import decode_sync_status

_SOURCE_LABELS = {
    CalendarKind.BUSY: gettext_lazy("Sent by an app"),
    CalendarKind.UPLOAD: gettext_lazy("Uploaded file"),
    CalendarKind.FEED: gettext_lazy("Link to"),
    CalendarKind.CALDAV: gettext_lazy("Account at"),
    **PROVIDER_NAMES,
}
_STATUS_LABELS = {
    CalendarState.WAITING: gettext_lazy("Syncing. This takes a few seconds"),
    CalendarState.OK: gettext_lazy("Up to date"),
    CalendarState.FAILING: gettext_lazy("Can’t be read"),
    CalendarState.REFUSED: gettext_lazy("Access denied"),
}
_UPLOAD_STATUS_LABELS = {
    **_STATUS_LABELS,
    CalendarState.OK: gettext_lazy("Imported"),
    CalendarState.REFUSED: gettext_lazy("Can’t be read. Remove it, or upload another file"),
}


@dataclass(frozen=True, slots=True, kw_only=True)
class CalendarRow:
    """An entry in the list of calendars. A URL is empty if the visitor cannot use it.

    Attributes:
        is_blocking: Its user is not free now, because it has not been read.
        blocks_at: When that will be so, if its syncs keep failing.
    """

    calendar: Calendar
    source_label: str
    status_label: str
    is_syncing: bool
    has_error: bool
    is_blocking: bool
    blocks_at: datetime | None
    synced_at: datetime | None
    next_sync_at: datetime | None
    is_tentative_free: bool
    can_sync: bool
    connect_url: str
    choose_url: str
    replace_url: str
    password_form: PasswordForm | None
    needs_password: bool
    needs_holiday_link: bool

    @property
    def advises_choosing(self) -> bool:
        """Whether another selection can help. It cannot while the account fails for another reason."""
        has_other_error = self.has_error and not has_reason(self.calendar.reason, SELECTION_GONE)
        return bool(self.calendar.missing and self.choose_url) and not has_other_error

    @property
    def status_class(self) -> str:
        if self.has_error:
            return "notice bad"
        is_up_to_date = self.calendar.state == CalendarState.OK and not (self.is_syncing or self.calendar.missing)
        return "synced" if is_up_to_date else ""


class SyncNotice(NamedTuple):
    """A notice that links to the calendars page. With `is_blocking`, the user is not free now because of a calendar."""

    path: str
    is_blocking: bool


def get_sync_notice(email: str) -> SyncNotice | None:
    """Return the notice if one of a user's calendars blocks them, or has a `sync_error`.

    The visitor must be allowed to open their calendars page.
    """
    now = current_minute()
    try:
        user = user_store.get(email)
        status = decode_sync_status(user.sync_status, now, now + 1)
        is_blocking = bool(status and status.gap)
        is_needed = is_blocking or bool(get_calendars_with_errors(user))
    except ServiceUnavailable, UnknownUser:  # the page with the notice still has to show the visitor's input
        return None
    return SyncNotice(calendars_path(email), is_blocking) if is_needed else None


def build_calendar_row(
    email: str, calendar: Calendar, tz: ZoneInfo, *, is_owner: bool, submitted_form: Form | None = None
) -> CalendarRow:
    if not is_owner:
        calendar = calendar.hide_names()
    is_oauth = calendar.kind in OAUTH_KINDS
    was_never_connected = calendar.state == CalendarState.WAITING and calendar.next_sync is None
    needs_consent = is_oauth and (calendar.state == CalendarState.REFUSED or was_never_connected)
    # An upload never changes, so the page shows neither "Sync now" nor its next sync, although it is parsed daily.
    can_sync = (is_oauth or calendar.kind in (CalendarKind.FEED, CalendarKind.CALDAV)) and not needs_consent
    # The calendars of a CalDAV account can be chosen once a sync has listed them.
    was_listed = calendar.as_of is not None or bool(calendar.missing)
    has_choices = is_oauth or (calendar.kind == CalendarKind.CALDAV and was_listed)
    can_choose = has_choices and is_owner and not needs_consent

    is_due = can_sync and calendar.next_sync is not None and calendar.next_sync <= current_minute()
    is_syncing = is_due or (calendar.state == CalendarState.WAITING and not needs_consent)
    next_sync_at = None
    if can_sync and not is_syncing and calendar.next_sync is not None:
        next_sync_at = to_local(calendar.next_sync, tz)
    now, coverage = current_minute(), compute_coverage(calendar)
    is_blocking = coverage.find_gap(now, now + 1) is not None
    blocks_at = None
    if calendar.sync_error and coverage.expires_at and not is_blocking:
        blocks_at = to_local(coverage.expires_at, tz)
    return CalendarRow(
        calendar=calendar,
        source_label=f"{_SOURCE_LABELS[calendar.kind]} {calendar.host or calendar.account}".strip(),
        status_label=_get_status_label(calendar, needs_consent=needs_consent, is_owner=is_owner, is_syncing=is_syncing),
        is_syncing=is_syncing,
        has_error=calendar.state in (CalendarState.FAILING, CalendarState.REFUSED),
        is_blocking=is_blocking,
        blocks_at=blocks_at,
        synced_at=None if calendar.as_of is None else to_local(calendar.as_of, tz),
        next_sync_at=next_sync_at,
        is_tentative_free=calendar.tentative == TentativePolicy.FREE,
        can_sync=can_sync,
        connect_url=build_connect_path(email, calendar) if needs_consent and is_owner else "",
        choose_url=f"?{urlencode({'choose': calendar.name})}#choices" if can_choose else "",
        replace_url=f"?{urlencode({'replace': calendar.name})}#add-{calendar.kind}",
        password_form=_build_password_form(calendar, submitted_form),
        needs_password=has_reason(calendar.reason, PASSWORD_REJECTED) and not is_syncing,
        needs_holiday_link=has_reason(calendar.sync_error, NO_GOOGLE_HOLIDAYS),
    )


def _build_password_form(calendar: Calendar, submitted_form: Form | None) -> PasswordForm | None:
    """Return the form of a CalDAV account, unless a new password cannot help."""
    if calendar.kind != CalendarKind.CALDAV or has_reason(calendar.reason, DECRYPTION_FAILED):
        return None
    if isinstance(submitted_form, PasswordForm) and submitted_form.calendar_name == calendar.name:
        return submitted_form
    return PasswordForm(calendar.name)


def _get_status_label(calendar: Calendar, *, needs_consent: bool, is_owner: bool, is_syncing: bool) -> str:
    if needs_consent and is_owner:
        return gettext("Not connected")
    if needs_consent:
        return gettext("Not connected. Only its owner can connect it, on this page")
    if calendar.state == CalendarState.OK and calendar.missing and not is_syncing:
        return gettext("Only partly synced")
    labels = _UPLOAD_STATUS_LABELS if calendar.kind == CalendarKind.UPLOAD else _STATUS_LABELS
    return str(labels[CalendarState.WAITING if is_syncing else CalendarState(calendar.state)])
