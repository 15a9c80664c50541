"""The form of the heat map page."""

from typing import Any

from django import forms
from django.http import QueryDict

from common.contrib.pages.queries import AvailabilityQueryForm

# What *Best times* knows about the meeting. A heat map does not depend on it.
_MEETING_PARAMS = ("duration", "title", "prefer", "align", "step", "limit", "seed")


class HeatmapForm(AvailabilityQueryForm):
    """An availability query that keeps the parameters of *Best times*, for the way back to that page."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._meeting_params = {name: self.data[name] for name in _MEETING_PARAMS if name in self.data}
        for name in self._meeting_params:
            self.fields[name] = forms.CharField(required=False, widget=forms.HiddenInput)

    def clean(self) -> None:
        for name in self._meeting_params:
            self.cleaned_data.pop(name, None)
        super().clean()

    def to_api_query_dict(self) -> QueryDict:
        """Return the parameters with which /availability/heatmap draws the same map."""
        params = super().to_query_dict()
        params.setdefault("end", self.validated_data["window"].to_params()["end"])  # the API's default is earlier
        return params

    def to_query_dict(self) -> QueryDict:
        params = super().to_query_dict()
        params.update(self._meeting_params)
        return params
