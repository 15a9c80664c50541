"""Switch the test process to the settings of one service.

Django has one set of settings per process, but pytest runs the tests of all services in the same process.
"""

import os
import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from importlib import import_module
from typing import Any

import pytest
import redis
from django.conf import global_settings, settings
from django.test import override_settings
from django.utils.log import configure_logging
from drf_spectacular import plumbing
from drf_spectacular.settings import spectacular_settings
from rest_framework.settings import api_settings
from rest_framework.views import APIView

PROJECT_PACKAGES = ("common", "user_service", "availability_service", "suggestion_service", "tests")
INITIAL_SETTINGS = "tests.support.config.combined_settings"


@contextmanager
def use_service_settings(module: str, **env: str) -> Iterator[None]:
    """Activate a settings module with these environment variables, in this process and in those that it starts.

    Redis is empty at the start and at the end.
    """
    initial = evaluate_settings(INITIAL_SETTINGS)
    with ExitStack() as stack:
        monkeypatch = stack.enter_context(pytest.MonkeyPatch.context())
        for name, value in {"DJANGO_SETTINGS_MODULE": module, **env}.items():
            monkeypatch.setenv(name, value)

        # What only user-service sets goes back to Django's default. Its Redis connections stay open.
        defaults = {name: value for name, value in vars(global_settings).items() if name in initial}
        del defaults["CACHES"]
        target = defaults | evaluate_settings(module)
        # Only differences: overriding INSTALLED_APPS runs each `ready()` again, and URL converters register once.
        differences = {name: value for name, value in target.items() if (name, value) not in initial.items()}

        stack.callback(_flush_redis)
        stack.callback(_reload_derived_state)
        stack.enter_context(override_settings(**differences))
        _reload_derived_state()
        _flush_redis()
        yield


def evaluate_settings(module: str) -> dict[str, Any]:
    """Return the settings of a module for the current environment, without touching the active ones.

    The modules that it builds on are executed again too, because they read variables and share mutable values.
    """
    imported = _unload_settings_modules()
    try:
        return {name: value for name, value in vars(import_module(module)).items() if name.isupper()}
    finally:
        _unload_settings_modules()
        sys.modules.update(imported)


def _unload_settings_modules() -> dict[str, Any]:
    names = [
        name
        for name in sys.modules
        if name.partition(".")[0] in PROJECT_PACKAGES and (name.endswith(".settings") or name == INITIAL_SETTINGS)
    ]
    return {name: sys.modules.pop(name) for name in names}


def _reload_derived_state() -> None:
    """Update what Django and the libraries copy from the settings only once."""
    configure_logging(settings.LOGGING_CONFIG, settings.LOGGING)
    APIView.authentication_classes = api_settings.DEFAULT_AUTHENTICATION_CLASSES
    APIView.permission_classes = api_settings.DEFAULT_PERMISSION_CLASSES
    spectacular_settings.reload()
    spectacular_settings._user_settings = settings.SPECTACULAR_SETTINGS  # noqa: SLF001
    plumbing._load_enum_name_overrides.cache_clear()  # noqa: SLF001


def _flush_redis() -> None:
    with redis.Redis.from_url(os.environ["REDIS_URL"]) as connection:
        connection.flushall()
