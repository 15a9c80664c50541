"""The Django application of the pages for people."""

from django.apps import AppConfig


class PagesConfig(AppConfig):
    """Shows what the other additions do."""

    name = "user_service.contrib.pages"
    label = "user_pages"  # `common.web` has the label `pages`
