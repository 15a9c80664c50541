"""Logging configuration. Each line has the time, the level, the service and the request ID."""

import logging
from collections.abc import Mapping
from datetime import UTC, datetime
from typing import Any

import orjson

from common.request_context import request_id

TEXT: str = "text"
JSON: str = "json"
# No format uses the thread, the process or the source line, so skip collecting them (Logging HOWTO, "Optimization").
logging.logThreads = logging.logProcesses = logging.logMultiprocessing = False
logging._srcfile = None  # noqa: SLF001


class JsonFormatter(logging.Formatter):
    """Writes one JSON object per line. If a message has named arguments, they replace it as separate keys."""

    def __init__(self, service: str) -> None:
        super().__init__()
        self.service = service

    def format(self, record: logging.LogRecord) -> str:
        line: dict[str, object] = {
            "time": datetime.fromtimestamp(record.created, UTC).isoformat(timespec="milliseconds"),
            "level": record.levelname,
            "service": self.service,
            "request_id": request_id.get(),
            "logger": record.name,
        }
        if isinstance(record.args, Mapping):
            line |= record.args
        else:
            line["message"] = record.getMessage()
        if record.exc_info:
            line["trace"] = self.formatException(record.exc_info)
        return orjson.dumps(line, default=str).decode()


def _add_request_id(record: logging.LogRecord) -> bool:
    record.request_id = request_id.get()
    return True


def build_logging_config(service: str, level: str, log_format: str, *, debug: bool) -> dict[str, Any]:
    """Return the LOGGING setting of a service. `log_format` is TEXT or JSON."""
    text_format = f"{service:<20} | %(asctime)s.%(msecs)03d %(levelname)s [%(request_id)s] %(name)s: %(message)s"
    return {
        "version": 1,
        "disable_existing_loggers": False,
        "formatters": {
            TEXT: {"format": text_format, "datefmt": "%H:%M:%S"},
            JSON: {"()": JsonFormatter, "service": service},
        },
        "handlers": {
            "stderr": {"class": "logging.StreamHandler", "filters": [_add_request_id], "formatter": log_format}
        },
        "root": {"handlers": ["stderr"], "level": level},
        "loggers": {
            # The access log has a line for every response. Django's own would repeat it with the path, which may
            # contain an email. `handler500` logs the traceback of a bug, but Django does not call it with DEBUG.
            "django.request": {"level": "ERROR" if debug else "CRITICAL", "handlers": ["stderr"], "propagate": False},
            "django.security": {"level": "CRITICAL"},
            # gunicorn has its own handler until this setting takes effect.
            "gunicorn.error": {"handlers": [], "propagate": True},
        },
    }
