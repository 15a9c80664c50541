"""The WSGI application that gunicorn serves."""

import logging
import os
import sys

from django.core.cache import close_caches
from django.core.checks import run_checks
from django.core.exceptions import ImproperlyConfigured
from django.core.signals import request_finished, request_started
from django.core.wsgi import get_wsgi_application
from django.db import close_old_connections, reset_queries

from common.config import timezone_rules
from common.server.body_reader import Application, BodyReader

logger = logging.getLogger("checks")


def load_application(settings_module: str) -> Application:
    """Return the WSGI application. Exit with a message if the settings are invalid."""
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", settings_module)
    try:
        application = get_wsgi_application()
    except ImproperlyConfigured as exc:
        sys.exit(str(exc))
    _disconnect_database_signals()
    # The checks import all views. This happens before gunicorn forks, so that the workers share that memory.
    _run_system_checks()
    timezone_rules.log_version()
    return BodyReader(application)


def _disconnect_database_signals() -> None:
    # There is no database, and Redis connections stay open. These receivers take a seventh of a small request's time.
    request_started.disconnect(reset_queries)
    request_started.disconnect(close_old_connections)
    request_finished.disconnect(close_old_connections)
    request_finished.disconnect(close_caches)


def _run_system_checks() -> None:
    """Log the warnings, and exit if there are errors."""
    errors = []
    for message in sorted(run_checks(), key=lambda message: message.id or ""):  # Django's order is arbitrary
        text = f"{message.msg} {message.hint or ''}".rstrip()
        if message.is_serious():
            errors.append(text)
        else:
            logger.log(message.level, text)
    if errors:
        sys.exit("\n".join(["This service does not start:", *errors]))
