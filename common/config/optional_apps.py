"""The optional apps in the `contrib/` folders, and the variable ADDITIONS that selects them.

ADDITIONS is `all` (every app whose folders are present), `none`, or a list of names such as `calendars,bulk`. Each
service installs its own packages of the enabled apps in its `settings` and `urls`.
"""

from dataclasses import dataclass
from functools import cache
from pathlib import Path

from django.core.exceptions import ImproperlyConfigured

from common.config import env

_PROJECT_ROOT = Path(__file__).parents[2]


@dataclass(frozen=True, slots=True)
class OptionalApp:
    """The folders of an optional app, and the names of the apps that it needs."""

    folders: tuple[str, ...]
    requires: tuple[str, ...] = ()

    @property
    def is_present(self) -> bool:
        """Whether no folder has been deleted. A container image has only one service, so the others do not count."""
        return all(
            (_PROJECT_ROOT / folder / "__init__.py").exists()
            for folder in self.folders
            if (_PROJECT_ROOT / folder.partition("/")[0]).is_dir()
        )


OPTIONAL_APPS = {
    "openid": OptionalApp(("user_service/contrib/openid",)),
    "calendars": OptionalApp(("user_service/contrib/calendars",)),
    "bulk": OptionalApp(("user_service/contrib/bulk",), requires=("calendars",)),
    # `meetings` has no name of its own: all apps that use it require `events`, whose commands administer its records.
    "events": OptionalApp(("user_service/contrib/events", "user_service/contrib/meetings"), requires=("calendars",)),
    "bookings": OptionalApp(("user_service/contrib/bookings",), requires=("events",)),
    "notifications": OptionalApp(("user_service/contrib/notifications",), requires=("events",)),
    "pages": OptionalApp(
        (
            "common/contrib/pages",
            "user_service/contrib/pages",
            "availability_service/contrib/heatmap",
            "suggestion_service/contrib/find",
        ),
        requires=("bookings", "notifications", "openid"),
    ),
}


def is_enabled(name: str) -> bool:
    """Return whether the optional app with this name in OPTIONAL_APPS is enabled."""
    return name in get_enabled_apps()


@cache
def get_enabled_apps() -> frozenset[str]:
    return parse_app_names(env.string_list("ADDITIONS", "all"))


def parse_app_names(names: list[str]) -> frozenset[str]:
    """Return the apps that a value of ADDITIONS selects.

    Raises:
        ImproperlyConfigured: An app is unknown, has been deleted, or requires an app that is not selected.
    """
    if names == ["none"]:
        return frozenset()
    if names == ["all"]:
        names = [name for name, app in OPTIONAL_APPS.items() if app.is_present]
    for name in names:
        if name not in OPTIONAL_APPS:
            raise ImproperlyConfigured(
                f"ADDITIONS must be all, none, or a comma-separated list of {', '.join(OPTIONAL_APPS)}, not {name!r}."
            )
        if not OPTIONAL_APPS[name].is_present:
            raise ImproperlyConfigured(f"ADDITIONS lists {name}, but its folder is missing. Restore it, or unlist it.")
        if missing := [required for required in _get_requirements(name) if required not in names]:
            raise ImproperlyConfigured(
                f"The optional app {name} requires {', '.join(missing)}. "
                "Add what is missing to ADDITIONS, and restore any of these folders that you deleted."
            )
    return frozenset(names)


def _get_requirements(name: str) -> list[str]:
    """Return the direct and indirect requirements of an app, sorted."""
    direct = OPTIONAL_APPS[name].requires
    return sorted({*direct, *(indirect for required in direct for indirect in _get_requirements(required))})
