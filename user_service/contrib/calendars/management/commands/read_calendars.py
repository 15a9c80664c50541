"""The same as run_worker, under its earlier name."""

from user_service.contrib.calendars.management.commands.run_worker import Command

__all__ = ["Command"]
