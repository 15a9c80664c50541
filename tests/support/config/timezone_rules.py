"""Other rules for time zones, as another version of tzdata would have them."""

import shutil
import zoneinfo
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

import icalendar
import tzdata

PACKAGE = Path(tzdata.__file__).parent
# Zones whose rules have changed, each with a zone that still has the former ones.
FORMER_RULES = {
    "America/Vancouver": "America/Los_Angeles",  # 2026: no return to standard time
    "America/Edmonton": "America/Denver",  # 2026: the same
    "Africa/Casablanca": "Africa/Lagos",  # 2026: from UTC+1 to UTC
    "Asia/Almaty": "Asia/Bishkek",  # 2024: from UTC+6 to UTC+5
    "Africa/Cairo": "Africa/Maputo",  # 2023: DST, which begins at midnight
    "America/Ojinaga": "America/Denver",  # 2022: from Mountain to Central Time
}


@contextmanager
def use_rules(rules):
    """In this process, give each zone the rules of another one."""
    with TemporaryDirectory() as folder:
        _write_zones(Path(folder), rules)
        _reload(rules, [folder])
        try:
            yield
        finally:
            _reload(rules, [])


def install_former_rules(folder):
    """Write an older tzdata into a folder, for the PYTHONPATH of another process."""
    shutil.copytree(PACKAGE, folder / "tzdata", ignore=shutil.ignore_patterns("__pycache__"))
    (folder / "tzdata" / "__init__.py").write_text('__version__ = "2022.1"\nIANA_VERSION = "2022a"\n')
    _write_zones(folder / "tzdata" / "zoneinfo", FORMER_RULES)


def _reload(names, tzpath):
    zoneinfo.reset_tzpath(tzpath)
    zoneinfo.ZoneInfo.clear_cache(only_keys=names)
    icalendar.use_zoneinfo()  # empties the cache of the tests' calendar reader


def _write_zones(folder, rules):
    for name, source in rules.items():
        (folder / name).parent.mkdir(exist_ok=True)
        shutil.copy(PACKAGE / "zoneinfo" / source, folder / name)
