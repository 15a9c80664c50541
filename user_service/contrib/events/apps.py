"""The Django application of events."""

from typing import Any

from django.apps import AppConfig
from django.conf import settings
from django.urls import register_converter
from django.urls.converters import StringConverter


class EventConverter(StringConverter):
    """The id of an event, also in capitals, as some programs write links."""

    to_python = staticmethod(str.lower)  # type: ignore[assignment]


class EventsConfig(AppConfig):
    """Settles events in the background. Their agreed times are in a calendar of each user."""

    name = "user_service.contrib.events"

    def ready(self) -> None:
        register_converter(EventConverter, "event")
        document: dict[str, Any] = settings.SPECTACULAR_SETTINGS
        document["ENUM_NAME_OVERRIDES"]["EventStateEnum"] = f"{self.name}.models.STATES"
        from user_service.contrib.events.services import reservations  # noqa: PLC0415  needs the settings
        from user_service.contrib.lib import worker  # noqa: PLC0415  needs the settings

        worker.periodic_tasks_due.connect(reservations.sync_stalled_reservations)
        worker.repair_due.connect(reservations.release_orphaned_reservations)
