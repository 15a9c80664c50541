"""The form of the page "Find a time"."""

from contextlib import suppress
from dataclasses import replace
from typing import Any

from django import forms
from django.http import QueryDict
from django.utils.translation import gettext_lazy

from common.api.fields import EVENT_ID_PATTERN, MAX_DURATION_MINUTES
from common.contrib.pages.queries import AvailabilityQueryForm
from common.domain.window import END_OF_LAST_YEAR
from common.scheduling.models import AvailabilityQuery
from common.web.formatting import format_duration
from suggestion_service.models import PREFERENCES, RequestedCriteria
from suggestion_service.serializers import DEFAULT_RANGE_STEP, SuggestionRequestSerializer, build_criteria

_PREFERENCE_LABELS = {
    "best": gettext_lazy("Most people first"),
    "first": gettext_lazy("Soonest first"),
    "last": gettext_lazy("Latest first"),
    "random": gettext_lazy("Random"),
}
PREFERENCE_CHOICES = [(preference, _PREFERENCE_LABELS[preference]) for preference in sorted(PREFERENCES)]
ALIGN_CHOICES = [
    ("", gettext_lazy("At any minute")),
    ("5", gettext_lazy("Every 5 minutes")),
    ("10", gettext_lazy("Every 10 minutes")),
    ("15", gettext_lazy("At quarters of an hour")),
    ("30", gettext_lazy("At full and half hours")),
    ("60", gettext_lazy("At full hours")),
]
REPEAT_CHOICES = [
    ("", gettext_lazy("Once")),
    ("weekly", gettext_lazy("Every week")),
    ("fortnightly", gettext_lazy("Every two weeks")),
    ("monthly", gettext_lazy("Every month")),
]
QUORUM_HELP = gettext_lazy("Leave empty for all. A series for three or more then needs only one.")
COMMON_DURATIONS = (15, 30, 45, 60, 90, 120)
# Fields of the page that are not parameters of the API.
RESCHEDULE_FIELDS = ("reschedule", "current_start", "current_end", "current_date")


class FindForm(AvailabilityQueryForm):
    """An availability query with the criteria for a meeting."""

    serializer_class = SuggestionRequestSerializer

    duration = forms.IntegerField(
        label=gettext_lazy("How long?"),
        min_value=1,
        max_value=MAX_DURATION_MINUTES,
        required=False,
        widget=forms.RadioSelect,
    )
    other_duration = forms.IntegerField(
        label=gettext_lazy("Another length, in minutes"),
        min_value=1,
        max_value=MAX_DURATION_MINUTES,
        required=False,
        widget=forms.TextInput(attrs={"inputmode": "numeric"}),  # a number input would turn 1:30 into 130
    )
    repeat = forms.CharField(
        label=gettext_lazy("How often?"),
        required=False,
        widget=forms.Select(choices=REPEAT_CHOICES),
    )
    prefer = forms.CharField(
        label=gettext_lazy("Sort by"), required=False, widget=forms.Select(choices=PREFERENCE_CHOICES)
    )
    align = forms.IntegerField(label=gettext_lazy("Starts"), required=False, widget=forms.Select(choices=ALIGN_CHOICES))
    # These can only be set in the URL.
    step = forms.IntegerField(required=False, widget=forms.HiddenInput)
    limit = forms.IntegerField(required=False, widget=forms.HiddenInput)
    seed = forms.IntegerField(required=False, widget=forms.HiddenInput)
    title = forms.CharField(required=False, widget=forms.HiddenInput)
    # The event id of a booking that is being moved, and its next meeting in minutes since the epoch.
    reschedule = forms.RegexField(rf"^{EVENT_ID_PATTERN}\Z", required=False, widget=forms.HiddenInput)
    current_start = forms.IntegerField(
        min_value=0, max_value=END_OF_LAST_YEAR, required=False, widget=forms.HiddenInput
    )
    current_end = forms.IntegerField(min_value=0, max_value=END_OF_LAST_YEAR, required=False, widget=forms.HiddenInput)
    # If only one meeting of a series is being moved, its ISO date.
    current_date = forms.RegexField(r"^\d{4}-\d\d-\d\d\Z", required=False, widget=forms.HiddenInput)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._reschedule_params: dict[str, Any] = {}
        self.fields["min_attendees"].help_text = QUORUM_HELP
        durations = set(COMMON_DURATIONS)
        with suppress(forms.ValidationError):  # the field reports it
            durations.add(self.fields["duration"].clean(self["duration"].value()) or COMMON_DURATIONS[0])
        self.fields["duration"].widget.choices = [(minutes, format_duration(minutes)) for minutes in sorted(durations)]

    @property
    def rescheduled_event_id(self) -> str | None:
        """The event id of the booking that is being rescheduled. Only set on a valid form."""
        return self._reschedule_params.get("reschedule")

    @property
    def moved_date(self) -> str:
        """The one date of a series that is being moved, or "" if the whole booking is."""
        return str(self._reschedule_params.get("current_date", ""))

    @property
    def current_slot(self) -> tuple[int, int] | None:
        """The next meeting of the booking that is being rescheduled, in minutes since the epoch."""
        start, end = self._reschedule_params.get("current_start"), self._reschedule_params.get("current_end")
        return (start, end) if self.rescheduled_event_id and start and end else None

    @property
    def query(self) -> AvailabilityQuery:
        return replace(super().query, booking_id=self.rescheduled_event_id)

    @property
    def has_advanced_errors(self) -> bool:
        """Whether a field under "More options" has an error."""
        return bool(self.errors.keys() - {"attendees", "duration", "repeat"})

    @property
    def criteria(self) -> RequestedCriteria:
        """The criteria of a valid form. Single meetings are shown as ranges, in which the visitor picks the start."""
        criteria = build_criteria(self.validated_data)
        step = criteria.step if "step" in self.api_params else DEFAULT_RANGE_STEP
        return replace(criteria, as_ranges=not criteria.repeat, step=step)

    def to_query_dict(self) -> QueryDict:
        """Return parameters that reproduce the same result."""
        params = super().to_query_dict()
        if self.validated_data["prefer"] == "random":
            params["seed"] = str(self.validated_data["seed"])
        params.setdefault("align", "")  # otherwise the page's default would apply
        params.update({name: str(value) for name, value in self._reschedule_params.items()})
        return params

    def clean(self) -> None:
        for name in RESCHEDULE_FIELDS:
            if value := self.cleaned_data.pop(name, None):
                self._reschedule_params[name] = value
        if other_duration := self.cleaned_data.pop("other_duration", None):
            self.cleaned_data["duration"] = other_duration
        if self.cleaned_data.get("repeat"):
            self.cleaned_data["prefer"] = "best"  # series have no other order
        super().clean()
