"""The configuration of the app `common`."""

from django.apps import AppConfig
from django.core.checks import register
from django.utils.autoreload import autoreload_started, file_changed

from common.config.checks import check_allowed_hosts, check_production, check_public_urls
from common.server.autoreload import restart_for_translations, watch_cached_files


class CommonConfig(AppConfig):
    """Registers the system checks, and the files that `runserver` watches."""

    name = "common"

    def ready(self) -> None:
        register(check_production)
        register(check_allowed_hosts)
        register(check_public_urls)
        autoreload_started.connect(watch_cached_files)
        file_changed.connect(restart_for_translations)
