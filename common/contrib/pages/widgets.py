"""Form widgets."""

from collections.abc import Mapping
from datetime import datetime
from typing import Any, cast

from django import forms
from django.http import QueryDict

from common.domain import timezones
from common.domain.timezones import DAY, MINUTE
from common.domain.window import parse_date_or_datetime

_AREAS = {"Africa", "America", "Antarctica", "Arctic", "Asia", "Atlantic", "Australia", "Europe", "Indian", "Pacific"}
# Excludes names such as EST, which has no daylight saving time.
_GEOGRAPHIC_TIMEZONES = frozenset(name for name in timezones.get_timezone_names() if name.partition("/")[0] in _AREAS)


class DateInput(forms.DateInput):
    """A date picker. If the value is a date and time, it shows the date."""

    input_type = "date"

    def format_value(self, value: Any) -> str | None:
        return str(value)[:10] if value else None


class LastDayInput(DateInput):
    """The inclusive last day of a window. If the query string has the API's exclusive `end` instead, it is derived."""

    def value_from_datadict(self, data: Mapping[str, Any], files: Any, name: str) -> Any:
        raw_end = data.get("end")
        if name in data or not raw_end:
            return data.get(name, "")
        try:
            end = parse_date_or_datetime(raw_end, allow_naive=True)
        except ValueError:
            return raw_end
        last_day = (end - MINUTE).date() if isinstance(end, datetime) else end - DAY
        return last_day.isoformat()


class TimeZoneSelect(forms.Select):
    """A list of time zones. One template renders all options, because Django's widget needs 150 ms for 600."""

    template_name = "common/timezone_select.html"

    def get_context(self, name: str, value: Any, attrs: dict[str, Any] | None) -> dict[str, Any]:
        context = super().get_context(name, value, attrs)
        selected = {tz_name for tz_name in context["widget"]["value"] if tz_name in timezones.get_timezone_names()}
        tz_names = sorted((_GEOGRAPHIC_TIMEZONES | selected) - {timezones.DEFAULT_TIMEZONE})
        # Browsers preselect the first option.
        context["widget"]["timezones"] = [timezones.DEFAULT_TIMEZONE, *tz_names]
        return context


class MultiEmailInput(forms.Textarea):
    """A text area for email addresses. It joins the values of a repeated query parameter, one per line."""

    def value_from_datadict(self, data: Mapping[str, Any], files: Any, name: str) -> str | None:
        values = cast("QueryDict", data).getlist(name)
        return "\n".join(values) if values else None
