"""The form of the heat map page."""

from dataclasses import replace

from common.contrib.pages.queries import AvailabilityQueryForm
from common.domain.timezones import DAY, from_local, to_local
from common.domain.window import DEFAULT_DAYS


class HeatmapForm(AvailabilityQueryForm):
    """An availability query whose default window ends at midnight, so that the map has no partial eighth column."""

    def clean(self) -> None:
        super().clean()
        if not self.errors and "end" not in self.api_params:
            window = self.validated_data["window"]
            midnight = to_local(window.start, window.tz).replace(hour=0, minute=0) + DEFAULT_DAYS * DAY
            self.validated_data["window"] = replace(window, end=from_local(midnight, window.tz))
