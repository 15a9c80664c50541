"""The form for an availability query, and the query strings of links to its result."""

from collections.abc import Mapping
from dataclasses import replace
from datetime import date, timedelta
from typing import Any, ClassVar, Self

from django import forms
from django.core.validators import MaxValueValidator
from django.http import QueryDict
from django.utils.translation import gettext, gettext_lazy, gettext_noop

from common.contrib.pages.fields import MultiEmailField
from common.contrib.pages.forms import SerializerForm
from common.contrib.pages.widgets import DateInput, LastDayInput, TimeZoneSelect
from common.domain import timezones
from common.domain.window import LAST_YEAR, MAX_SERIES_DAYS, MAX_WINDOW_DAYS
from common.scheduling.models import AvailabilityQuery
from common.scheduling.serializers.queries import MAX_ATTENDEES_IN_URL, AvailabilityQuerySerializer
from common.web.i18n import get_input_formats_lazy

MAX_QUERY_STRING_LENGTH = 32_000  # servers accept request lines of up to 64 kB
INVALID_WINDOW_MESSAGE = gettext_noop(
    "The last day can’t be in the past or before the first day, and at most %(days)s days after it, or %(series)s if "
    "you meet regularly."
)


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
        input_formats=get_input_formats_lazy("DATE_INPUT_FORMATS"),
        widget=LastDayInput,
        validators=[MaxValueValidator(date(LAST_YEAR, 12, 31), f"No later than the year {LAST_YEAR}.")],
    )
    timezone = forms.CharField(label=gettext_lazy("Time zone"), required=False, widget=TimeZoneSelect)
    buffer = forms.IntegerField(required=False, widget=forms.HiddenInput)  # can only be set in the URL

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.api_params: dict[str, Any] = {}  # the input of the serializer: the fields that are not empty
        self.validated_data: dict[str, Any] = {}  # its output
        if self["timezone"].value() not in timezones.get_timezone_names():  # a script selects the browser's time zone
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
        return self.serializer_class.shared().create(self.validated_data)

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
            if name == "last_day":
                self.api_params["end"] = self._get_end_param(value)
            else:
                self.api_params[name] = value
        # A script selects the browser's time zone. Without JavaScript, times are in UTC.
        data = {"timezone": timezones.DEFAULT_TIMEZONE, **self.api_params}
        self.validated_data = self.validate_with(self.serializer_class, data)
        if "end" not in data and (window := self.validated_data.get("window")):
            # The API's default window ends in the middle of a day, but the pages name whole days.
            last_day = timezones.to_local(window.end - 1, window.tz).date()
            _, end_of_day = timezones.get_day_bounds(last_day, window.tz)
            self.validated_data["window"] = replace(window, end=end_of_day)

    def _get_end_param(self, last_day: date) -> Any:
        """Return the API's exclusive `end` for the inclusive last day."""
        if "last_day" in self.data:
            return (last_day + timedelta(days=1)).isoformat()
        return self.data["end"]  # the widget derived the day from `end`, which may be more precise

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
    if query.has_custom_quorum:
        params["min_attendees"] = str(query.quorum)
    else:
        params.pop("min_attendees", None)
    for name, value in overrides.items():
        params[name] = value
    return encode_params(params)


def pack_emails(emails: list[str]) -> list[str]:
    """Return the values of a query parameter. A long list is joined, because Django parses at most 1,000 parameters."""
    return emails if len(emails) <= MAX_ATTENDEES_IN_URL else [", ".join(emails)]


def encode_params(params: QueryDict) -> str:
    """Return a query string that keeps emails, times and time zones readable: `@:/,` need no escaping there."""
    return params.urlencode(safe="@:/,")
