"""App configuration."""

from django.apps import AppConfig

from user_service import signals


class MeetingsConfig(AppConfig):
    """Stores polls and bookings. A meeting reserves its time in a calendar of each user who attends."""

    name = "user_service.contrib.meetings"

    def ready(self) -> None:
        from user_service.contrib.calendars.signals import reservations_outdated  # noqa: PLC0415
        from user_service.contrib.lib import worker  # noqa: PLC0415  needs the settings
        from user_service.contrib.meetings import tasks  # noqa: PLC0415  needs the settings
        from user_service.contrib.meetings.services import user_changes  # noqa: PLC0415  needs the settings
        from user_service.contrib.meetings.upgrades import poll_index  # noqa: PLC0415  needs the settings

        signals.user_deleting.connect(user_changes.delete_poll_index)
        signals.deletion_scan_requested.connect(user_changes.remove_from_all_events)
        signals.email_changing.connect(user_changes.change_email_in_meetings)
        signals.email_change_scan_requested.connect(user_changes.change_email_in_all_events)
        reservations_outdated.connect(tasks.move_all_day_reservations)
        worker.periodic_tasks_due.connect(tasks.sync_stalled_reservations)
        worker.repair_started.connect(tasks.apply_timezone_rules)
        worker.repair_started.connect(tasks.apply_booking_days)
        worker.repair_started.connect(poll_index.index_answers)
        worker.repair_due.connect(tasks.release_orphaned)
