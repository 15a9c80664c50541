"""App configuration."""

from django.apps import AppConfig
from django.urls import register_converter
from django.urls.converters import StringConverter

from user_service import signals


class EventConverter(StringConverter):
    """The id of an event, case-insensitive: some programs convert links to upper case."""

    to_python = staticmethod(str.lower)  # type: ignore[assignment]


class EventsConfig(AppConfig):
    """Scheduling polls. A scheduled event reserves its time in a calendar of each participating user."""

    name = "user_service.contrib.events"

    def ready(self) -> None:
        register_converter(EventConverter, "event")
        from user_service.contrib.calendars.signals import reservations_outdated  # noqa: PLC0415
        from user_service.contrib.events import tasks  # noqa: PLC0415  needs the settings
        from user_service.contrib.events.services import users  # noqa: PLC0415  needs the settings
        from user_service.contrib.events.upgrades import poll_index, reservations  # noqa: PLC0415  needs the settings
        from user_service.contrib.lib import worker  # noqa: PLC0415  needs the settings

        signals.user_deleting.connect(users.delete_poll_index)
        signals.deletion_scan_requested.connect(users.remove_from_all_events)
        signals.email_changing.connect(users.change_email_in_meetings)
        signals.email_change_scan_requested.connect(users.change_email_in_all_events)
        reservations_outdated.connect(tasks.move_all_day_reservations)
        worker.periodic_tasks_due.connect(tasks.sync_stalled_reservations)
        worker.repair_started.connect(tasks.apply_timezone_rules)
        worker.repair_started.connect(poll_index.index_responses)
        worker.repair_due.connect(tasks.release_orphaned)
        worker.repair_due.connect(reservations.recheck_moved_dates)
