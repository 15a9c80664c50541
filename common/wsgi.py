"""The application that gunicorn serves, and the system checks that refuse unsafe settings before it listens."""

import io
import os
import sys
from collections.abc import Callable, Iterable
from http import HTTPStatus
from typing import Any

import gevent
from django.conf import settings
from django.core.cache import close_caches
from django.core.checks import run_checks
from django.core.exceptions import ImproperlyConfigured
from django.core.signals import request_finished, request_started
from django.core.wsgi import get_wsgi_application
from django.db import close_old_connections, reset_queries
from gunicorn.http.errors import ParseException
from rest_framework.exceptions import APIException, ParseError

from common.api import exceptions
from common.api.limits import MAX_BODY_BYTES, MAX_CALENDAR_BYTES


def load_application(settings_module: str) -> Callable[..., Iterable[bytes]]:
    """Return the application. Exit with a message if the settings are invalid."""
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", settings_module)
    try:
        application = get_wsgi_application()
    except ImproperlyConfigured as fault:
        sys.exit(str(fault))
    # There are no database connections, and Redis connections stay open. Checking takes a seventh of a small request.
    for receiver in (reset_queries, close_old_connections):
        request_started.disconnect(receiver)
    for receiver in (close_old_connections, close_caches):
        request_finished.disconnect(receiver)
    # The checks load all views. Do it before gunicorn forks, so that workers share the memory.
    checks = sorted(run_checks(), key=lambda fault: fault.id or "")  # Django runs them in any order
    if faults := [f"{fault.msg} {fault.hint or ''}".rstrip() for fault in checks if fault.is_serious()]:
        sys.exit("\n".join(["This service does not start:", *faults]))

    return BodyReader(application)


Environ = dict[str, Any]
Application = Callable[..., Iterable[bytes]]
CHUNK_BYTES = 64 * 1024
# Memory for all bodies of a worker together. The first piece of each body does not count.
MAX_BYTES_IN_FLIGHT = 4 * MAX_CALENDAR_BYTES
_TOO_LARGE = "A body can have at most {} bytes."
_INCOMPLETE = "The body ended before its announced length."


class BodyReader:
    """WSGI middleware (PEP 3333) that passes on whole bodies with their length, also those sent in chunks.

    A problem with the body (400, 408, 413, 415, 503) is raised when the view reads it, and becomes the response.
    """

    def __init__(self, application: Application) -> None:
        self._application = application
        self._bytes_in_flight = 0

    def __call__(self, environ: Environ, start_response: Callable[..., Any]) -> Iterable[bytes]:
        if content_type := environ.setdefault("CONTENT_TYPE", ""):
            # All bodies are UTF-8 (RFC 8259, section 8.1), and Django would accept any codec.
            parts = [part for part in content_type.split(";") if not part.strip().lower().startswith("charset")]
            environ["CONTENT_TYPE"] = ";".join(parts)
        if "HTTP_TRANSFER_ENCODING" not in environ and not environ.get("CONTENT_LENGTH"):
            return self._application(environ, start_response)
        with io.BytesIO() as content:
            try:
                self._read(environ, content)
                environ["wsgi.input"], length = content, content.tell()
                content.seek(0)
            except APIException as fault:
                environ["wsgi.input"], length = UnreadableBody(fault), 1
            finally:
                held = max(0, content.getbuffer().nbytes - CHUNK_BYTES)
            environ["CONTENT_LENGTH"] = str(length)
            environ.pop("HTTP_TRANSFER_ENCODING", None)
            try:
                return self._application(environ, start_response)
            finally:
                self._bytes_in_flight -= held

    def _read(self, environ: Environ, content: io.BytesIO) -> None:
        if environ.get("HTTP_CONTENT_ENCODING", "").strip().lower() not in ("", "identity"):
            detail = "Compressed bodies are not supported. Send the body without a Content-Encoding."
            fault = exceptions.APIProblem(detail, "unsupported-encoding", HTTPStatus.UNSUPPORTED_MEDIA_TYPE)
            fault.headers = {"Accept-Encoding": "identity"}  # RFC 9110, section 15.5.16
            raise fault
        announced = int(environ.get("CONTENT_LENGTH") or 0)
        is_file = environ["CONTENT_TYPE"].strip().lower().startswith(("text/calendar", "multipart/form-data"))
        limit = MAX_CALENDAR_BYTES if is_file else MAX_BODY_BYTES
        if announced > limit:
            raise exceptions.BodyTooLarge(_TOO_LARGE.format(limit))
        try:
            with gevent.Timeout(settings.BODY_SECONDS, TimeoutError):
                while piece := environ["wsgi.input"].read(CHUNK_BYTES):
                    if content.tell():
                        if self._bytes_in_flight + len(piece) > MAX_BYTES_IN_FLIGHT:
                            raise exceptions.Overloaded
                        self._bytes_in_flight += len(piece)
                    content.write(piece)
                    if content.tell() > limit:
                        raise exceptions.BodyTooLarge(_TOO_LARGE.format(limit))
        except TimeoutError:
            detail = f"The body did not arrive within {settings.BODY_SECONDS:g} s."
            raise exceptions.APIProblem(detail, "request-timeout", HTTPStatus.REQUEST_TIMEOUT) from None
        except (OSError, ParseException):
            raise ParseError(_INCOMPLETE) from None
        if content.tell() < announced:
            raise ParseError(_INCOMPLETE)


class UnreadableBody:
    """Replaces a body that could not be read. Reading it raises RequestFaultError."""

    def __init__(self, fault: APIException) -> None:
        self._fault = fault

    def read(self, size: int = -1) -> bytes:
        raise exceptions.WrappedAPIError(self._fault)

    readline = read
