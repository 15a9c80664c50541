"""A user as a line of a file: how it is written, what it may contain, and how it is stored."""

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import partial
from typing import Any, NamedTuple

from rest_framework.exceptions import ErrorDetail

from common.api.fields import BooleanField, ParsedField, TextField, TimeZoneField
from common.api.serializers import Errors
from common.domain import week, window
from user_service import models
from user_service.contrib.calendars import services
from user_service.contrib.calendars import store as calendars
from user_service.contrib.calendars.exceptions import TooManyCalendars
from user_service.contrib.calendars.models import BUSY, RESERVATIONS_CALENDAR, Calendar, PushedCalendar
from user_service.contrib.calendars.serializers import PushedCalendarsField
from user_service.contrib.calendars.store import exceeds_calendar_limit
from user_service.exceptions import UnknownUser
from user_service.fields import OverridesField
from user_service.models import User
from user_service.serializers.users import NAME_MAX_LENGTH, SharingSerializer, UserCreateSerializer
from user_service.services.sharing import sharing_of
from user_service.store import users
from user_service.store.users import Upsert, UpsertOutcome

_BREAKS = re.compile(r"[\t\n\r]+")
_HEX_LENGTH = week.SLOTS // 4
_WEEK = (
    f"A week is {week.SLOTS} digits 0 or 1, or {_HEX_LENGTH} hexadecimal ones, Monday first; or, in quarters of an "
    f"hour, {week.QUARTERS_PER_WEEK} digits 0 or 1."
)
_TIME = "Write an RFC 3339 time with its offset, such as 2026-11-23T09:00:00Z."
_SHOWN = ("name", "timezone", "week", "overrides", "sharing")  # of a user, whose changes are listed
# By name. None stands for a calendar that is fetched or uploaded: a file cannot compare those.
Calendars = dict[str, PushedCalendar | None]


def represent_lines(page: Iterable[User]) -> Iterator[dict[str, Any]]:
    """Yield each user as a line of a file. It includes only pushed busy time: other calendars contain secrets."""
    for listed in page:
        user, stored = listed, dict[str, Calendar]()
        if listed.calendars:
            try:
                user, stored = calendars.get_user_calendars(listed.email)
            except UnknownUser:  # deleted since the page was read
                continue
        stored.pop(RESERVATIONS_CALENDAR, None)  # it follows the events, which are not in the file
        pushed = {
            name: {"intervals": each.busy} | ({} if each.tentative == BUSY else {"tentative": each.tentative})
            for name, each in stored.items()
            if each.kind == BUSY
        }
        # Programs expect a week. `has_week` keeps "never entered a week" apart from "never free".
        never_entered = {} if user.has_week else {"week": week.to_hex(user.week), "has_week": False}
        yield user.to_json() | never_entered | ({"calendars": pushed} if pushed else {})


def _parse_week(text: Any) -> int:
    return week.from_hex(text.lower()) if len(text) == _HEX_LENGTH else week.from_digits(text)


def _parse_time(text: Any) -> datetime:
    moment = window.parse_date_or_datetime(text)
    if not isinstance(moment, datetime):
        raise TypeError("a date")
    return moment.astimezone(UTC)


class LineSerializer(UserCreateSerializer):
    """A user as POST /users accepts it, with the further fields of an export."""

    timezone = TimeZoneField(required=False, allow_legacy_names=True)
    week = ParsedField(_parse_week, _WEEK, required=False)
    has_week = BooleanField(required=False, help_text="False for users who never entered a week.")
    sharing = SharingSerializer(required=False)
    overrides = OverridesField(required=False)
    calendars = PushedCalendarsField(required=False)
    created_at = ParsedField(_parse_time, _TIME, required=False)
    updated_at = ParsedField(_parse_time, _TIME, required=False)

    def to_internal_value(self, data: Any) -> dict[str, Any]:
        """Turn line breaks and tabs in texts, which spreadsheets allow, into blanks."""
        if isinstance(data, dict):
            data = {name: _BREAKS.sub(" ", value) if isinstance(value, str) else value for name, value in data.items()}
        return super().to_internal_value(data)

    def cross_check(self, values: dict[str, Any], errors: Errors) -> Errors:
        if {"week", "availability"} <= values.keys() | errors.keys():
            return {"week": [ErrorDetail("Give either a week or intervals, not both.", code="one_of")]}
        return {}


class MemberSerializer(LineSerializer):
    """A user in a list that does not name everyone. New users without a name get the first part of their email."""

    name = TextField(min_length=1, max_length=NAME_MAX_LENGTH, required=False)


def edit(values: dict[str, Any], now: datetime) -> Upsert:
    """Return the edit for the validated values of a LineSerializer. It keeps what they do not mention.

    Calendars are stored separately.
    """
    fields = {name: value for name, value in values.items() if name not in ("calendars", "has_week")}
    if not (values.get("has_week", True) or fields.get("week")):
        fields.pop("week", None)
    if "availability" in fields:
        fields["week"] = fields.pop("availability")["free"]
    if "sharing" in fields:
        fields["sharing"] = sharing_of(fields["sharing"])

    def edited(user: User | None) -> User:
        if user is None:
            created = fields.get("created_at", now)
            new = {
                "created_at": created,
                "updated_at": created,
                "id": models.generate_user_id(),
                "has_week": "week" in fields,
            }
            return User(**{"name": fields["email"].partition("@")[0]} | new | fields)
        return models.apply_changes(user, now, **fields)

    return edited


class Line(NamedTuple):
    """The changes to store for the line with this number."""

    number: int
    edit: Upsert
    calendars: Mapping[str, PushedCalendar]


@dataclass
class Preview:
    """The data that a dry run would have stored so far: users and calendars by email."""

    users: dict[str, User] = field(default_factory=dict)
    calendars: dict[str, Calendars] = field(default_factory=dict)


def upsert_lines(
    lines: Mapping[str, Line], preview: Preview | None = None
) -> tuple[dict[str, UpsertOutcome], dict[str, TooManyCalendars], dict[str, set[str]]]:
    """Store the line of each email. With a preview, only find out what that would do.

    Return the outcomes, the errors, and the names of the fields that known users lose or get, each by email.

    Each user is stored atomically, and then each calendar that has changed. A line with too many calendars is an error,
    and stores nothing.
    """
    before: dict[str, Calendars] = {email: {} for email, line in lines.items() if line.calendars}
    for _, user, stored in calendars.iter_user_calendars(list(before), ""):
        before[user.email] = {
            name: PushedCalendar(each.busy, each.tentative) if each.kind == BUSY else None
            for name, each in stored.items()
        }
    if preview:
        before |= {email: known for email, known in preview.calendars.items() if email in before}
    after = {email: known | dict(lines[email].calendars) for email, known in before.items()}
    faults = {
        email: TooManyCalendars() for email, known in before.items() if exceeds_calendar_limit(after[email], known)
    }
    noted: dict[str, set[str]] = {}

    def note_changes(email: str, before: User | None) -> User:
        after = lines[email].edit(before)
        same = before or after
        noted[email] = {name for name in _SHOWN if getattr(same, name) != getattr(after, name)}
        return after

    edits = {email: partial(note_changes, email) for email in lines if email not in faults}
    outcomes = users.preview_upsert(edits, preview.users) if preview else users.upsert_many(edits)
    for email, known in before.items():
        changes = {name: each for name, each in lines[email].calendars.items() if known.get(name) != each}
        if email in faults or not changes:
            continue
        if outcomes[email] == "unchanged":
            outcomes[email] = "updated"
        if outcomes[email] == "updated":
            noted[email].add("calendars")
        if preview:
            preview.calendars[email] = after[email]
        else:
            for name, calendar in changes.items():
                services.save_busy_times(email, name, calendar.busy, calendar.tentative)
    return outcomes, faults, noted
