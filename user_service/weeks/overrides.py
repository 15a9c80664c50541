"""Overrides, which replace the weekly hours on one date: their fields, their changes, and the calls about them."""

from collections.abc import Callable, Collection, Iterable, Mapping
from datetime import date, timedelta
from http import HTTPStatus
from itertools import groupby
from typing import Any

from drf_spectacular.types import OpenApiTypes
from drf_spectacular.utils import OpenApiParameter, extend_schema
from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail, NotFound, ValidationError
from rest_framework.request import Request
from rest_framework.response import Response

from common.api.emails import normalize_email
from common.api.exceptions import Conflict
from common.api.fields import ChoiceField, ListField
from common.api.schema import EMAIL_PARAMETER, no_content, with_etag, with_examples
from common.api.serializers import Errors, StrictSerializer, make_optional
from common.api.validators import validate_path_param
from common.api.views import ServiceView, check_preconditions
from common.domain import week
from user_service.access.callers import SELF, WRITE_USERS
from user_service.models import user as models
from user_service.models.user import User
from user_service.store import users
from user_service.weeks.fields import DateField, FreeTimeSerializer, IntervalSerializer, RowField

MAX_OVERRIDES = 1000  # of a user
MAX_OVERRIDE_DAYS = 366  # in one request

Overrides = Mapping[date, int]  # the available quarters of each date
Edit = Callable[[Overrides], Overrides]
_DATE = OpenApiParameter("date", OpenApiTypes.DATE, OpenApiParameter.PATH, description="In the user's time zone.")
_DELETED = no_content("The week applies again.")
_MORNING: dict[str, Any] = {"intervals": [{"start": "09:00", "end": "12:00"}]}
_ANSWER = {
    "email": "ann@example.org",
    "timezone": "Europe/Berlin",
    "overrides": [{"date": "2026-12-24", "row": [int(9 <= hour < 12) for hour in range(24)], **_MORNING}],
}
_AWAY = {"from": "2026-08-01", "to": "2026-08-21", "intervals": []}


class RangeSerializer(StrictSerializer):
    """A range of dates, both ends included."""

    def get_fields(self) -> dict[str, Any]:
        """Return the fields. `from` is a keyword of Python, so it cannot be an attribute."""
        bounds = {"from": DateField(help_text="The first date."), "to": DateField(help_text="The last date, included.")}
        return bounds | super().get_fields()

    def cross_check(self, values: dict[str, Any], errors: Errors) -> Errors:
        if {"from", "to"} <= values.keys() and values["to"] < values["from"]:
            return {"to": [ErrorDetail("The last date must not be before the first.", code="invalid_range")]}
        return {}


class OptionalRangeSerializer(RangeSerializer):
    """A range of dates, both ends included. By default it has no ends."""

    def get_fields(self) -> dict[str, Any]:
        return make_optional(super().get_fields())


class DayIntervalSerializer(IntervalSerializer):
    """Available from `start` to `end` on that date."""

    day = None  # type: ignore[assignment]  # this is how REST framework removes a field


class DayIntervalsField(ListField):
    """Intervals of a day, in any order, overlapping or not. The value is the quarters of the day as one integer."""

    child = DayIntervalSerializer()

    def to_internal_value(self, data: Any) -> int:  # type: ignore[override]
        free = 0
        for interval in super().to_internal_value(data):
            free |= week.from_run(interval["start"], interval["end"])
        return free


@with_examples({"Mornings only": _MORNING})
class NewOverrideSerializer(FreeTimeSerializer):
    """The available time of a date, as intervals or as a row of hours."""

    alternatives = ("intervals", "row")

    intervals = DayIntervalsField(
        required=False, max_length=week.QUARTERS_PER_DAY, help_text="An empty list means unavailable all day."
    )
    row = RowField(required=False, help_text="24 hours: 1 if the whole hour is available, else 0.")


@with_examples({"Away": _AWAY})
class NewOverridesSerializer(NewOverrideSerializer, RangeSerializer):
    """The available time of every date in a range, or of some weekdays in it."""

    days = ListField(
        child=ChoiceField(choices=week.DAYS),
        required=False,
        min_length=1,
        max_length=len(week.DAYS),
        help_text="Only these weekdays. Default: all of them.",
    )

    def cross_check(self, values: dict[str, Any], errors: Errors) -> Errors:
        faults = {**RangeSerializer.cross_check(self, values, errors), **super().cross_check(values, errors)}
        if not {"from", "to"} - values.keys() and (values["to"] - values["from"]).days >= MAX_OVERRIDE_DAYS:
            faults["to"] = [ErrorDetail(f"At most {MAX_OVERRIDE_DAYS} days at once.", code="too_many")]
        return faults


class OverridesField(serializers.DictField):
    """The overrides of a user in a file: 6 or 24 hexadecimal digits by date."""

    def to_internal_value(self, data: Any) -> dict[date, int]:
        if not isinstance(data, dict):
            self.fail("not_a_dict", input_type=type(data).__name__)
        if len(data) > MAX_OVERRIDES:
            raise ValidationError(f"At most {MAX_OVERRIDES} dates.", code="too_many")
        overrides, faults = {}, {}
        for text, digits in data.items():
            try:
                day = DateField().run_validation(text)
                overrides[day] = week.day_from_hex(digits if isinstance(digits, str) else "")
            except ValidationError as fault:
                faults[str(text)[:40]] = fault.detail
            except ValueError:
                faults[text] = [ErrorDetail("A day is 6 or 24 hexadecimal digits.", code="invalid_day")]
        if faults:
            raise ValidationError(faults)
        return overrides


class OverrideSerializer(serializers.Serializer[Any]):
    """The hours that replace the weekly ones on a date."""

    date = serializers.DateField()
    row = RowField()
    intervals = DayIntervalSerializer(many=True)


@with_examples({"Christmas Eve": _ANSWER})
class OverridesSerializer(serializers.Serializer[Any]):
    """The overrides of a user, sorted by date, in the user's time zone."""

    email = serializers.CharField()
    timezone = serializers.CharField()
    overrides = OverrideSerializer(many=True)


def check_overrides(overrides: Overrides) -> None:
    if len(overrides) > MAX_OVERRIDES:
        raise Conflict(f"A user can have at most {MAX_OVERRIDES} overrides. Delete some first.", "too-many-overrides")


def edit_overrides(email: str, edit: Edit, check: Callable[[User], object]) -> User:
    """Store what `edit` returns for the stored overrides, unless `check` raises an error for the stored user.

    Raise UnknownUser, or Conflict beyond MAX_OVERRIDES.
    """

    def change(user: User) -> dict[str, Any]:
        check(user)
        overrides = edit(user.overrides)
        check_overrides(overrides)
        return {"overrides": overrides}

    return users.edit(email, change)


def replace_dates(first: date, last: date, free: int, weekdays: Collection[str] = week.DAYS) -> Edit:
    """Return an edit that sets the available quarters of these weekdays from `first` through `last`."""
    dates = (first + timedelta(days=number) for number in range((last - first).days + 1))
    days = {day: free for day in dates if week.DAYS[day.weekday()] in weekdays}
    return lambda overrides: {**overrides, **days}


def remove_dates(first: date, last: date) -> Edit:
    """Return an edit that removes every date from `first` through `last`."""
    return lambda overrides: {day: free for day, free in overrides.items() if not first <= day <= last}


def group_dates(dates: Iterable[date]) -> list[list[date]]:
    """Return the dates in order, with consecutive ones in one list."""
    numbered = enumerate(sorted(dates))
    runs = groupby(numbered, key=lambda pair: pair[1].toordinal() - pair[0])
    return [[day for _, day in run] for _, run in runs]


@with_etag(EMAIL_PARAMETER)
class OverridesView(ServiceView):
    """The overrides of a user."""

    parameters = OptionalRangeSerializer
    serializer_class = NewOverridesSerializer
    example = {"from": "2030-08-05", "to": "2030-08-23", "intervals": []}
    scopes = {"GET": (SELF, WRITE_USERS), "POST": (SELF, WRITE_USERS), "DELETE": (SELF, WRITE_USERS)}

    def get_query_serializer_class(self) -> type[StrictSerializer] | None:
        return RangeSerializer if self.request.method == "DELETE" else super().get_query_serializer_class()

    @extend_schema(operation_id="list_overrides", responses=OverridesSerializer)
    def get(self, request: Request, email: str) -> Response:
        """List a user's overrides, sorted by date."""
        bounds = self.validate_query()
        user = users.get(normalize_email(email))
        return _respond(user, lambda day: bounds.get("from", day) <= day <= bounds.get("to", day))

    @extend_schema(operation_id="replace_overrides", responses=OverridesSerializer)
    def post(self, request: Request, email: str) -> Response:
        """Set the override of every date in a range, or of some weekdays in it."""
        values = self.validate_body()
        first, last = values["from"], values["to"]
        user, _ = _change(request, email, replace_dates(first, last, values["free"], values.get("days", week.DAYS)))
        return _respond(user, lambda day: first <= day <= last)

    @extend_schema(operation_id="delete_overrides", responses=_DELETED)
    def delete(self, request: Request, email: str) -> Response:
        """Delete the overrides in a range of dates."""
        values = self.validate_query()
        _change(request, email, remove_dates(values["from"], values["to"]))
        return Response(status=HTTPStatus.NO_CONTENT)


@with_etag(EMAIL_PARAMETER, _DATE)
class OverrideView(ServiceView):
    """The override of one date."""

    serializer_class = NewOverrideSerializer
    example = _MORNING
    scopes = {"PUT": (SELF, WRITE_USERS), "DELETE": (SELF, WRITE_USERS)}

    @extend_schema(operation_id="replace_override", responses=dict.fromkeys((200, 201), OverridesSerializer))
    def put(self, request: Request, email: str, date: str) -> Response:
        """Set the override of a date."""
        day, free = validate_path_param("date", DateField(), date), self.validate_body()["free"]
        user, existed = _change(request, email, replace_dates(day, day, free), day)
        response = _respond(user, lambda each: each == day)
        response.status_code = HTTPStatus.OK if existed else HTTPStatus.CREATED
        return response

    @extend_schema(operation_id="delete_override", responses=_DELETED)
    def delete(self, request: Request, email: str, date: str) -> Response:
        """Delete the override of a date."""
        day = validate_path_param("date", DateField(), date)
        _change(request, email, remove_dates(day, day), day)
        return Response(status=HTTPStatus.NO_CONTENT)


def _change(request: Request, email: str, edit: Edit, day: date | None = None) -> tuple[User, bool]:
    """Edit the overrides, or that of one day. They share one ETag. Return also whether that one existed before."""
    exists = True

    def check(user: User) -> None:
        nonlocal exists
        exists = day is None or day in user.overrides
        check_preconditions(request, models.overrides_version(user), exists=exists)
        if request.method == "DELETE" and not exists:
            raise NotFound(f"There is no override for {day}.")

    user = edit_overrides(normalize_email(email), edit, check)
    return user, exists


def _respond(user: User, is_wanted: Callable[[date], bool]) -> Response:
    overrides = [_represent(day, user.overrides[day]) for day in sorted(user.overrides) if is_wanted(day)]
    body = {"email": user.email, "timezone": user.timezone, "overrides": overrides}
    return Response(body, headers={"ETag": models.overrides_version(user)})


def _represent(day: date, free: int) -> dict[str, Any]:
    intervals = [{"start": week.format_time(start), "end": week.format_time(end)} for start, end in week.to_runs(free)]
    return {"date": day.isoformat(), "row": week.to_row(free), "intervals": intervals}
