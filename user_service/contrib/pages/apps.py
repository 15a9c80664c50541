"""App configuration."""

from django.apps import AppConfig


class PagesConfig(AppConfig):
    """The browser interface to the other optional apps."""

    name = "user_service.contrib.pages"
    label = "user_pages"
