"""The values with which the form of a booking opens in the browsable API: stored ones, or the draft of a link.

A draft saves nothing. `draft=new` has the fields of a suggestion in its query, or `booking` and `replaces` for a date
of a series. `draft=move` has the new `start`, `end` and `attendees` of a stored booking.
"""

from collections.abc import Mapping
from contextlib import suppress
from datetime import datetime
from typing import Any

from django.http import QueryDict

from common.api.browsable.forms import build_editable_body, parse_form
from common.api.drafts import DRAFT_PARAM, Draft
from common.api.emails import normalize_email
from common.api.fields import ChoiceField, RFC3339Field, TimeZoneField
from common.api.validators import validate_path_param
from common.domain.timezones import DEFAULT_TIMEZONE, get_timezone
from user_service.access.models import Caller
from user_service.access.services.scopes import require_any_scope
from user_service.contrib.bookings.exceptions import UnknownBooking
from user_service.contrib.bookings.permissions import WRITE_SCOPES, check_can_change_booking
from user_service.contrib.bookings.serializers import BookingInputSerializer, BookingSerializer
from user_service.contrib.bookings.services.attendees import find_local_timezone
from user_service.contrib.bookings.services.lookups import get_booking
from user_service.contrib.meetings.formatting import format_api_slot
from user_service.contrib.meetings.models import EventAggregate
from user_service.contrib.meetings.services.validation import build_field_error
from user_service.fields import DateField

_SLOT_FIELDS = ("start", "end")
_SERIES_FIELDS = ("repeat", "until", "skipped")
_MOVE_FIELDS = ("attendees", *_SLOT_FIELDS)
_SUGGESTION_FIELDS = (*_MOVE_FIELDS, "timezone", "buffer", *_SERIES_FIELDS)


def get_local_timezone(booking: EventAggregate) -> str:
    """Return the time zone in which the form and the table show a booking."""
    event = booking.event
    assert event.api_booking, "only an API booking has a form"
    name = event.timezone if event.series else event.api_booking.invitation_timezone
    return name or find_local_timezone(list(booking.participants))


def build_form_values(booking: EventAggregate, /, **changes: Any) -> dict[str, Any]:
    """Return the values of a stored booking with some changes, in local time."""
    values = build_editable_body(BookingInputSerializer.shared(), BookingSerializer.serialize(booking))
    values.pop("metadata", None)  # a form has no control for it, and a PUT without it keeps it
    if not values["buffer"]:
        del values["buffer"]  # any value would unfold the further fields
    return _localize({**values, "timezone": get_local_timezone(booking), **changes})


def build_draft(caller: Caller, booking_id: str, query: QueryDict) -> dict[str, Any]:
    """Return the values that a link asks for.

    Raises:
        PermissionDenied: The caller could not save them.
        UnknownBooking: The booking to move, or the series, was canceled.
        ValidationError: The link is not valid, or no longer.
    """
    require_any_scope(caller, WRITE_SCOPES)
    sent = parse_form(query, BookingInputSerializer)
    if validate_path_param(DRAFT_PARAM, ChoiceField(choices=list(Draft)), sent[DRAFT_PARAM]) == Draft.MOVE:
        booking = _get_booking_to_change(caller, booking_id)
        if booking.event.series:
            raise build_field_error(DRAFT_PARAM, "This is a series. Open it, and use Change this date.", "invalid")
        return build_form_values(booking, **{name: sent[name] for name in _MOVE_FIELDS if name in sent})
    with suppress(UnknownBooking):
        get_booking(caller, booking_id)
        raise build_field_error(DRAFT_PARAM, "This id has a booking now. To make another, open Bookings.", "invalid")
    if "booking" in sent:
        return _build_replacement(_get_booking_to_change(caller, sent["booking"]), sent)
    return _localize({name: sent[name] for name in _SUGGESTION_FIELDS if name in sent})


def format_attendee_changes(caller: Caller, booking_id: str, draft: Mapping[str, Any]) -> list[str]:
    """Name whom a draft removes or adds. A suggestion has only those who are free, and its link can be outdated."""
    try:
        stored = get_booking(caller, booking_id).participants.keys()
    except UnknownBooking:
        return []
    sent = set(map(normalize_email, draft.get("attendees", ())))
    changes = {"removes": stored - sent, "adds": sent - stored}
    return [f"This also {verb} {', '.join(sorted(emails))}." for verb, emails in changes.items() if emails]


def _get_booking_to_change(caller: Caller, booking_id: str) -> EventAggregate:
    booking = get_booking(caller, booking_id)
    check_can_change_booking(caller, booking)
    return booking


def _build_replacement(series: EventAggregate, sent: Mapping[str, Any]) -> dict[str, Any]:
    day = validate_path_param("replaces", DateField(), sent.get("replaces", ""))
    slot = series.event.meetings_by_date.get(day)
    if slot is None:
        raise build_field_error("replaces", "The series has no meeting on this date. Open it again.", "invalid")
    times = format_api_slot(slot, series.event.tz)
    values = build_form_values(series, **times, booking=sent["booking"], replaces=day.isoformat())
    return {name: value for name, value in values.items() if name not in _SERIES_FIELDS}


def _localize(values: Mapping[str, Any]) -> dict[str, Any]:
    """Write the times in `timezone`, without an offset: it would be wrong once a date is moved across a DST change."""
    name = validate_path_param(
        "timezone", TimeZoneField(allow_legacy_names=True), values.get("timezone", DEFAULT_TIMEZONE)
    )
    localized = dict(values)
    for field in values.keys() & _SLOT_FIELDS:
        time: datetime = validate_path_param(field, RFC3339Field(), values[field]).astimezone(get_timezone(name))
        # Without its offset, the second pass of a repeated hour would be read as the first one.
        localized[field] = (time if time.fold else time.replace(tzinfo=None)).isoformat(timespec="minutes")
    return localized
