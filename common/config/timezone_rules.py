"""Log the version of the time zone rules, and warn if the operating system has a newer one."""

import functools
import itertools
import logging
import re
from contextlib import suppress
from pathlib import Path

from common.domain.timezones import RULES_VERSION, SYSTEM_RULES_PATH

_VERSION_FILES = ("tzdata.zi", "+VERSION")  # on Linux and on macOS
_VERSION_LINE = re.compile(rb"(?:# version )?(\d{4}[a-z]+)")

logger = logging.getLogger("timezones")


def log_version() -> None:
    logger.info("Using the time zone rules %s.", RULES_VERSION)
    warn_if_outdated()


def warn_if_outdated() -> None:
    """Log one warning for each newer version that the operating system gets."""
    system_version = _read_system_version()
    if system_version and system_version > RULES_VERSION:
        _warn_once(system_version)


@functools.cache
def _warn_once(system_version: str) -> None:
    logger.warning(
        "W2Meet uses the time zone rules %s, but this system has %s, so local times may be wrong. "
        "To update the rules, see common/manual/operating/time-zones.md.",
        RULES_VERSION,
        system_version,
    )


def _read_system_version() -> str | None:
    for folder, name in itertools.product(SYSTEM_RULES_PATH, _VERSION_FILES):
        with suppress(OSError), Path(folder, name).open("rb") as file:
            if match := _VERSION_LINE.match(file.readline()):
                return match[1].decode()
    return None
