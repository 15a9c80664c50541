"""The links from a suggestion: to book it, to download it, and to related searches."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date
from typing import Any
from urllib.parse import urlencode

from django.http import QueryDict
from django.urls import reverse
from rest_framework.settings import api_settings

from common.contrib.pages.queries import MAX_QUERY_STRING_LENGTH, build_modified_query_string, encode_params
from common.domain.group import Segment
from common.domain.timezones import DAY, format_rfc3339
from common.ical import files as ical
from common.scheduling.models import CommonTime, ResolvedQuery
from common.scheduling.serializers.queries import MAX_ATTENDEES_IN_URL
from suggestion_service.contrib.find.forms import RESCHEDULE_FIELDS, FindForm


def build_booking_query_string(
    form: FindForm, query: ResolvedQuery, attendees: Sequence[str], schedule: dict[str, Any], visitor_email: str
) -> str:
    """Return the query string for the booking page, or "" if it is too long. `schedule` has the API's fields.

    If it fits, it includes this search, to which that page links back if the time has been taken. Optional attendees
    who are not free stay in the booking, so that a move can invite them, unless that makes it too large. The visitor
    does not, because an organizer has to be free.
    """
    optional = set(query.optional_attendees)
    if len(query.all_attendees) <= MAX_ATTENDEES_IN_URL:
        attendees = sorted({*attendees, *(optional - {visitor_email})})
    params = {
        "attendees": [email for email in attendees if email not in optional],
        "optional_attendees": [email for email in attendees if email in optional],
        **schedule,
        "timezone": query.window.tz.key,
        "buffer": query.buffer,
    }
    query_string = urlencode(params, doseq=True, safe="@:/")
    search = urlencode({"search": encode_params(form.to_query_dict())}, safe="@:/")
    return _omit_if_too_long(f"{query_string}&{search}") or _omit_if_too_long(query_string)


def build_reschedule_query_string(form: FindForm, schedule: dict[str, Any]) -> str:
    """Return the query string for the page that moves a booking. The booking keeps its `repeat`."""
    params = {name: value for name, value in schedule.items() if name != "repeat"}
    if form.moved_date:
        params["date"] = form.moved_date
    return urlencode(params, doseq=True, safe=":")


def build_calendar_url(form: FindForm, query: ResolvedQuery, start: int, end: int, **overrides: str) -> str:
    """Return the URL of a calendar file for the window from `start` to `end`, or "" for too many attendees."""
    if len(query.all_attendees) > MAX_ATTENDEES_IN_URL:
        return ""
    params = QueryDict(build_modified_query_string(form, query, **overrides), mutable=True)
    params["start"] = format_rfc3339(start, query.window.tz)
    params["end"] = format_rfc3339(end, query.window.tz)
    if not params["align"]:  # the API rejects an empty parameter
        del params["align"]
    params["names"] = "false"  # otherwise the file would list the missing attendees in English
    params[str(api_settings.URL_FORMAT_OVERRIDE)] = ical.FORMAT
    return f"{reverse('suggestions')}?{encode_params(params)}"


def build_alternative_query_string(form: FindForm, common_time: CommonTime, alternative: Segment) -> str:
    """Return the search that finds an alternative: with its duration, and its missing attendees as optional ones."""
    query = common_time.query
    present = set(common_time.attendee_index.to_emails(alternative.present))
    if missing := [email for email in query.attendees if email not in present]:
        attendees = [email for email in query.attendees if email in present]
        optional_attendees = sorted([*query.optional_attendees, *missing])
        query = replace(query, attendees=attendees, optional_attendees=optional_attendees, quorum=len(attendees))
    return _omit_if_too_long(
        build_modified_query_string(form, query, duration=str(alternative.end - alternative.start))
    )


def build_week_query_string(form: FindForm, query: ResolvedQuery, day: date) -> str:
    """Return the search for a single meeting of all attendees in the week of `day`."""
    monday = day - day.weekday() * DAY
    query_string = build_modified_query_string(
        form, query, start=monday.isoformat(), end=(monday + 7 * DAY).isoformat()
    )
    params = QueryDict(query_string, mutable=True)
    del params["repeat"]
    params.pop("min_attendees", None)
    return _encode_new_search(params)


def build_second_series_query_string(form: FindForm, query: ResolvedQuery, email: str) -> str:
    """Return the search for a fortnightly series that suits one attendee, with all others as optional attendees."""
    others = sorted(set(query.all_attendees) - {email})
    query_string = build_modified_query_string(
        form, replace(query, attendees=[email], optional_attendees=others, quorum=1), repeat="fortnightly"
    )
    return _encode_new_search(QueryDict(query_string, mutable=True))


def _encode_new_search(params: QueryDict) -> str:
    """Return the query string of a search for an additional meeting, even while one is being rescheduled."""
    for name in RESCHEDULE_FIELDS:
        params.pop(name, None)
    return encode_params(params)


def _omit_if_too_long(query_string: str) -> str:
    return query_string if len(query_string) <= MAX_QUERY_STRING_LENGTH else ""
