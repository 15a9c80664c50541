"""App configuration."""

from django.apps import AppConfig
from django.urls import register_converter
from django.urls.converters import StringConverter


class EventConverter(StringConverter):
    """The id of an event, case-insensitive: some programs convert links to upper case."""

    to_python = staticmethod(str.lower)  # type: ignore[assignment]


class EventsConfig(AppConfig):
    """Polls, and the API under /events."""

    name = "user_service.contrib.events"

    def ready(self) -> None:
        register_converter(EventConverter, "event")
