"""Fixtures for series."""

from tests.support.meetings.series import agenda, change, move, read, seminar, travel  # noqa: F401
