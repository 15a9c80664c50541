"""Restart `runserver` after an edit of a file that a process caches: a static file, the manual or a translation."""

from pathlib import Path
from typing import Any

from django.utils.autoreload import BaseReloader, trigger_reload

from common.web.staticfiles import ROOT, iter_static_files


def watch_cached_files(sender: BaseReloader, **kwargs: Any) -> None:
    for file in iter_static_files("[!.]*"):  # editors keep writing to their hidden files
        sender.extra_files.update((file, file.parent))  # a new file changes its folder
    sender.watch_dir(ROOT / "common" / "manual", "**/*.md")


def restart_for_translations(file_path: Path, **kwargs: Any) -> None:
    """Django watches the catalogs, but would only clear its own caches."""
    if file_path.suffix == ".mo":
        trigger_reload(str(file_path))
