"""Optional apps: the Django apps in each service's `contrib/` folder. ADDITIONS=none disables them."""

from functools import cache
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from django.urls import URLResolver, include, path

from common import env


@cache
def get_optional_apps(service: str) -> tuple[str, ...]:
    """Return the optional apps of a service, for INSTALLED_APPS. Their folders can be deleted."""
    are_enabled = env.choice("ADDITIONS", "all", choices=("all", "none")) == "all"
    files = Path(__file__).parents[1].glob(f"{service}/contrib/*/__init__.py") if are_enabled else ()
    return tuple(sorted(f"{service}.contrib.{file.parent.name}" for file in files))


def get_optional_urls(service: str) -> list[URLResolver]:
    return [path("", include(f"{name}.urls")) for name in get_optional_apps(service) if find_spec(f"{name}.urls")]


def get_optional_settings(service: str) -> dict[str, Any]:
    modules = [f"{name}.settings" for name in get_optional_apps(service) if find_spec(f"{name}.settings")]
    return {name: value for module in modules for name, value in vars(import_module(module)).items() if name.isupper()}
