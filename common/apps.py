"""The configuration of the app `common`."""

from django.apps import AppConfig
from django.core.checks import register

from common.checks import check_allowed_hosts, check_production


class CommonConfig(AppConfig):
    """Registers the system checks."""

    name = "common"

    def ready(self) -> None:
        register(check_production)
        register(check_allowed_hosts)
