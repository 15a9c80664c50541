"""App configuration."""

from django.apps import AppConfig


class BookingsConfig(AppConfig):
    """Meetings that API clients book for users."""

    name = "user_service.contrib.bookings"
