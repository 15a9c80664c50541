"""Base forms of the guest pages. They delegate validation to the API's serializers."""

import re
from collections.abc import Callable, Mapping
from datetime import date, timedelta
from http import HTTPStatus
from typing import Any, ClassVar, Self, TypeVar

from django import forms
from django.core.validators import MaxValueValidator
from django.http import QueryDict
from django.utils.translation import gettext, gettext_lazy, gettext_noop
from rest_framework.exceptions import APIException, Throttled, ValidationError

from common.api.exceptions import APIProblem, Conflict, flatten_errors
from common.api.serializers import StrictSerializer
from common.contrib.people.fields import MultiEmailField
from common.contrib.people.widgets import DateInput, LastDayInput, TimeZoneSelect
from common.domain import timezones
from common.domain.window import LAST_YEAR, MAX_SERIES_DAYS, MAX_WINDOW_DAYS
from common.scheduling.models import AvailabilityQuery
from common.scheduling.serializers import MAX_ATTENDEES_IN_URL, AvailabilityQuerySerializer
from common.web.i18n import translate_message
from common.web.views import format_exception

MAX_QUERY_STRING_LENGTH = 32_000  # servers accept request lines of up to 64 kB
INVALID_WINDOW_MESSAGE = gettext_noop(
    "The last day can’t be in the past or before the first day, and at most %(days)s days after it, or %(series)s if "
    "you meet regularly."
)

Result = TypeVar("Result")


class ConfirmationRequired(Conflict):
    """The visitor must confirm before the form is saved. The detail is the prompt."""


class SerializerForm(forms.Form):
    """A form that validates with one of the API's serializers, so that a page accepts exactly what the API accepts."""

    # Validates all fields together. Without it, a subclass calls `validate_with` itself.
    serializer_class: ClassVar[type[StrictSerializer] | None] = None
    # The form field for each serializer field that has a different name.
    field_name_map: ClassVar[Mapping[str, str]] = {}
    # The form field that shows each "already taken" exception.
    conflict_fields: ClassVar[Mapping[type[APIException], str]] = {}

    # The outcome of `save`, for the view and the template.
    has_conflict = False  # whether one of `conflict_fields` was raised
    confirmation_prompt = ""  # the detail of `ConfirmationRequired`
    status: int = HTTPStatus.OK  # for the response that shows the form

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        kwargs.setdefault("label_suffix", "")
        super().__init__(*args, **kwargs)

    def clean(self) -> None:
        if self.serializer_class:
            self.cleaned_data = self.validate_with(self.serializer_class, self.cleaned_data)

    def save(self, action: Callable[[], Result]) -> Result | None:
        """Call `action` if the form is valid, and return its result.

        Return None if the form is invalid or `action` raises an API error. The form then has the errors, or a
        `confirmation_prompt`.
        """
        if not self.is_valid():
            return None
        try:
            return action()
        except ValidationError as exc:
            self.add_api_errors(exc)
        except ConfirmationRequired as exc:
            self.confirmation_prompt = str(exc.detail)
            self.status = exc.status_code
        except (APIProblem, Throttled) as exc:
            field = self.conflict_fields.get(type(exc))
            self.has_conflict = field is not None
            self.add_error(field, format_exception(exc))
            self.status = exc.status_code
        return None

    def validate_with(self, serializer_class: type[StrictSerializer], data: Mapping[str, Any]) -> dict[str, Any]:
        """Return the validated data. If `data` is invalid, add the errors to the form and return {}."""
        serializer = serializer_class(data=data)
        try:
            serializer.is_valid(raise_exception=True)
        except ValidationError as exc:
            self.add_api_errors(exc)
            return {}
        return dict(serializer.validated_data)

    def add_api_errors(self, exc: ValidationError) -> None:
        """Add the errors of a serializer to the matching form fields, unless these already have errors."""
        messages_by_field: dict[str | None, list[str]] = {}
        for error in flatten_errors(exc.detail):
            field = self._get_form_field_name(error["field"])
            messages_by_field.setdefault(field, []).append(self.get_error_message(error))
        for field, messages in messages_by_field.items():
            if field is None or field not in self.errors:
                self.add_error(field, list(dict.fromkeys(messages)))

    def _get_form_field_name(self, error_path: str) -> str | None:
        """Return the form field for the path of an API error, such as `attendees[2]`, or None if there is none."""
        serializer_field = re.split(r"[.\[]", error_path, maxsplit=1)[0]
        name = self.field_name_map.get(serializer_field, serializer_field)
        return name if name in self.fields else None

    def get_error_message(self, error: Mapping[str, str]) -> str:
        """Return the message to show for an API error, which has the keys `field`, `message` and `code`."""
        return error["message"]

    def add_error(self, field: str | None, error: Any) -> None:
        """Add an error in the language of the page, and move the focus to the first invalid field."""
        self.status = HTTPStatus.BAD_REQUEST
        super().add_error(field, [translate_message(message) for message in forms.ValidationError(error).messages])
        invalid_fields = [name for name in self.fields if name in self.errors]
        for index, name in enumerate(invalid_fields):
            self.fields[name].widget.attrs["autofocus"] = index == 0


class AvailabilityQueryForm(SerializerForm):
    """An availability query: when can these attendees meet?

    The form is bound to a query string with the API's parameters, so that links can be shared. Only `last_day` differs:
    `clean` converts it to the API's exclusive `end`.
    """

    serializer_class: ClassVar[type[AvailabilityQuerySerializer]] = AvailabilityQuerySerializer
    field_name_map = {"end": "last_day"}
    field_order = ("attendees", "start", "last_day", "timezone")  # the remaining fields follow

    attendees = MultiEmailField(
        label=gettext_lazy("Who must come?"),
        help_text=gettext_lazy("Email addresses, separated by commas, spaces or new lines."),
        error_messages={"required": gettext_lazy("Enter at least one email address.")},
    )
    optional_attendees = MultiEmailField(
        label=gettext_lazy("Who else, if possible?"),
        help_text=gettext_lazy("Nice to have, but you can meet without them."),
        rows=2,
        required=False,
    )
    min_attendees = forms.IntegerField(
        label=gettext_lazy("At least how many of them?"),
        help_text=gettext_lazy("Leave empty for all."),
        min_value=1,
        required=False,
        widget=forms.NumberInput(attrs={"inputmode": "numeric"}),
    )
    start = forms.CharField(
        label=gettext_lazy("First day"), help_text=gettext_lazy("Today if empty."), required=False, widget=DateInput
    )
    last_day = forms.DateField(
        label=gettext_lazy("Last day"),
        help_text=gettext_lazy("A week later if empty."),
        required=False,
        widget=LastDayInput,
        validators=[MaxValueValidator(date(LAST_YEAR, 12, 31), f"No later than the year {LAST_YEAR}.")],
    )
    timezone = forms.CharField(label=gettext_lazy("Time zone"), required=False, widget=TimeZoneSelect)
    buffer = forms.IntegerField(required=False, widget=forms.HiddenInput)  # can only be set in the URL

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.api_params: dict[str, Any] = {}  # the input of the serializer: the fields that are not empty
        self.validated_data: dict[str, Any] = {}  # its output
        if self["timezone"].value() not in timezones.get_timezone_names():
            self.fields["timezone"].widget.attrs["data-own-zone"] = True

    @classmethod
    def from_query(cls, params: QueryDict) -> Self:
        """Return a bound form if the parameters include attendees, and a prefilled one otherwise."""
        return cls(params) if "attendees" in params else cls.prefilled(params)

    @classmethod
    def prefilled(cls, params: QueryDict) -> Self:
        """Return an unbound form with the parameters as its initial values."""
        values = {name: field.widget.value_from_datadict(params, {}, name) for name, field in cls.base_fields.items()}
        return cls(initial={name: value for name, value in values.items() if value})

    @property
    def query(self) -> AvailabilityQuery:
        """The query of a valid form."""
        return self.serializer_class().create(self.validated_data)

    def to_query_dict(self) -> QueryDict:
        """Return the query of a valid form as parameters for the API and for other pages."""
        params = QueryDict(mutable=True)
        for name, value in self.api_params.items():
            if isinstance(value, list):
                params.setlist(name, pack_emails(self.validated_data[name]))
            else:
                params[name] = str(value)
        return params

    def clean(self) -> None:
        self.api_params = {}
        for name, value in self.cleaned_data.items():
            if not value:
                continue
            if name != "last_day":
                self.api_params[name] = value
            elif "last_day" in self.data:
                self.api_params["end"] = (value + timedelta(days=1)).isoformat()
            else:  # the widget derived the day from `end`, which may be more precise
                self.api_params["end"] = self.data["end"]
        # A script selects the browser's time zone. Without JavaScript, times are in UTC.
        data = {"timezone": timezones.DEFAULT_TIMEZONE, **self.api_params}
        self.validated_data = self.validate_with(self.serializer_class, data)

    def get_error_message(self, error: Mapping[str, str]) -> str:
        if error["code"] == "invalid_window":
            return gettext(INVALID_WINDOW_MESSAGE) % {"days": MAX_WINDOW_DAYS, "series": MAX_SERIES_DAYS}
        return super().get_error_message(error)


def build_query_string(form: AvailabilityQueryForm) -> str:
    """Return the query string of a valid form, or "" if it is too long for a link."""
    query_string = encode_params(form.to_query_dict())
    return query_string if len(query_string) <= MAX_QUERY_STRING_LENGTH else ""


def build_modified_query_string(form: AvailabilityQueryForm, query: AvailabilityQuery, **overrides: str) -> str:
    """Return the query string of a valid form, but with the attendees and quorum of `query`, and with `overrides`."""
    params = form.to_query_dict()
    params.setlist("attendees", pack_emails(query.attendees))
    params.setlist("optional_attendees", pack_emails(query.optional_attendees))
    if query.quorum == len(query.attendees) and not params.get("repeat"):  # the default, except for a series
        params.pop("min_attendees", None)
    else:
        params["min_attendees"] = str(query.quorum)
    for name, value in overrides.items():
        params[name] = value
    return encode_params(params)


def pack_emails(emails: list[str]) -> list[str]:
    """Return the values of a query parameter. A long list is joined, because Django parses at most 1,000 parameters."""
    return emails if len(emails) <= MAX_ATTENDEES_IN_URL else [", ".join(emails)]


def encode_params(params: QueryDict) -> str:
    """Return a readable query string, which does not escape the characters that a query may contain."""
    return params.urlencode(safe="@:/,")
