"""Independent libraries that read series from a calendar file: dateutil, ical.js (Thunderbird's), sabre/vobject."""

import os
import subprocess
from datetime import date
from pathlib import Path

import recurring_ical_events
from icalendar import Calendar

from tests.support.calendars.caldav_servers import find_php
from tests.support.calendars.emulators import install

HERE = Path(__file__).parent


def read_with_dateutil(text: str) -> list[int]:
    """Return the start of each meeting in 2030 and 2031, as seconds since 1970."""
    events = recurring_ical_events.of(Calendar.from_ical(text)).between(date(2030, 1, 1), date(2031, 12, 31))
    return sorted(int(event.start.timestamp()) for event in events)


def read_with_sabre(text: str) -> list[int]:
    _, command, env = find_php()
    return _run([*command, str(HERE / "series.php")], text, env)


def read_with_ical_js(text: str) -> list[int]:
    folder = install(
        "ical.js-2.2.1", ["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "ical.js@2.2.1"]
    )
    return _run(["node", str(HERE / "series.mjs")], text, {"ICAL_JS": str(folder)})


def _run(command: list[str], text: str, env: dict[str, str]) -> list[int]:
    env |= {"PATH": os.environ["PATH"]}
    result = subprocess.run(command, input=text, env=env, stdout=subprocess.PIPE, text=True, timeout=60, check=True)
    return sorted(map(int, result.stdout.split()))


READERS = [read_with_dateutil, read_with_sabre, read_with_ical_js]
