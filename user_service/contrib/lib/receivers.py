"""Signal receivers that are imported on first use, so that management commands start faster."""

from typing import Any

from django.dispatch import Signal
from django.utils.module_loading import import_string


def connect_lazily(signal: Signal, dotted_path: str) -> None:
    def receiver(**kwargs: Any) -> object:
        return import_string(dotted_path)(**kwargs)

    signal.connect(receiver, weak=False, dispatch_uid=dotted_path)
