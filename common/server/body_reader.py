"""The WSGI middleware that reads request bodies before Django sees them."""

import io
from collections.abc import Callable, Iterable
from http import HTTPStatus
from typing import Any

import gevent
from django.conf import settings
from django.utils.http import parse_header_parameters
from gunicorn.http.body import ChunkedReader
from gunicorn.http.errors import ParseException
from rest_framework.exceptions import APIException, ParseError

from common.api.limits import MAX_BODY_BYTES, MAX_CALENDAR_BYTES
from common.domain.yielding import yield_often
from common.exceptions import APIProblem, BodyTooLarge, Overloaded, UnreadableBody
from common.server.lingering_close import close_after

Environ = dict[str, Any]
Application = Callable[..., Iterable[bytes]]

CHUNK_BYTES = 64 * 1024
# The memory for all request bodies of a worker together. The first chunk of each body is exempt.
MAX_BYTES_IN_FLIGHT = 4 * MAX_CALENDAR_BYTES

_TOO_LARGE_MESSAGE = "A body can have at most {} bytes."
_CALENDAR_REMEDY = "Upload a larger calendar as a ZIP file, or add it as a feed."
_INCOMPLETE_MESSAGE = "The request body is incomplete."


class BodyReader:
    """WSGI middleware (PEP 3333) that buffers the request body, within time and size limits.

    A slow upload thus occupies no other resource, and Django also sees chunked bodies. An error in the body (400,
    408, 413, 415, 503) is raised only when the view reads it, so that it is rendered like any other error.
    Whatever the view responds, such an error ends the connection.
    """

    def __init__(self, application: Application) -> None:
        self._application = application
        self._bytes_in_flight = 0

    def __call__(self, environ: Environ, start_response: Callable[..., Any]) -> Iterable[bytes]:
        if content_type := environ.setdefault("CONTENT_TYPE", ""):
            environ["CONTENT_TYPE"] = _clean_content_type(content_type)
        if "HTTP_TRANSFER_ENCODING" not in environ and not environ.get("CONTENT_LENGTH"):
            return self._application(environ, start_response)
        with io.BytesIO() as buffer:
            try:
                self._read_body(environ, buffer)
                environ["wsgi.input"] = buffer
                environ["CONTENT_LENGTH"] = str(buffer.tell())
                buffer.seek(0)
                is_complete = True
            except APIException as exc:
                environ["wsgi.input"] = UnreadableBody(exc)
                environ["CONTENT_LENGTH"] = "1"  # Django would not read an empty body
                is_complete = False
            counted_bytes = max(0, buffer.getbuffer().nbytes - CHUNK_BYTES)
            environ.pop("HTTP_TRANSFER_ENCODING", None)
            try:
                content = self._application(environ, start_response)
            finally:
                self._bytes_in_flight -= counted_bytes
        return content if is_complete else close_after(content, start_response)

    def _read_body(self, environ: Environ, buffer: io.BytesIO) -> None:
        _validate_content_encoding(environ)
        content_length = int(environ.get("CONTENT_LENGTH") or 0)
        is_upload = environ["CONTENT_TYPE"].strip().lower().startswith(("text/calendar", "multipart/form-data"))
        limit = MAX_CALENDAR_BYTES if is_upload else MAX_BODY_BYTES
        too_large_message = _TOO_LARGE_MESSAGE.format(limit)
        if is_upload:
            too_large_message += f" {_CALENDAR_REMEDY}"
        if content_length > limit:
            raise BodyTooLarge(too_large_message)
        _yield_between_chunks(environ["wsgi.input"])
        try:
            with gevent.Timeout(settings.BODY_SECONDS, TimeoutError):
                while chunk := environ["wsgi.input"].read(CHUNK_BYTES):
                    if buffer.tell():  # the first chunk is exempt
                        if self._bytes_in_flight + len(chunk) > MAX_BYTES_IN_FLIGHT:
                            raise Overloaded
                        self._bytes_in_flight += len(chunk)
                    buffer.write(chunk)
                    if buffer.tell() > limit:
                        raise BodyTooLarge(too_large_message)
        except TimeoutError:
            detail = f"The body did not arrive within {settings.BODY_SECONDS:g} s."
            raise APIProblem(detail, "request-timeout", HTTPStatus.REQUEST_TIMEOUT) from None
        except OSError, ParseException:
            raise ParseError(_INCOMPLETE_MESSAGE) from None
        if buffer.tell() < content_length:
            raise ParseError(_INCOMPLETE_MESSAGE)


def _yield_between_chunks(stream: object) -> None:
    """Let other requests run while gunicorn parses a chunked body. With tiny chunks, one read takes seconds."""
    reader = getattr(stream, "reader", None)
    if isinstance(reader, ChunkedReader):
        reader.parser = yield_often(reader.parser)


def _clean_content_type(content_type: str) -> str:
    # All bodies must be UTF-8 (RFC 8259, section 8.1), but Django would accept any codec.
    cleaned = ";".join(part for part in content_type.split(";") if not part.strip().lower().startswith("charset"))
    try:
        parse_header_parameters(cleaned)
    except ValueError:  # Django would raise this before any middleware could respond
        return "application/octet-stream"
    return cleaned


def _validate_content_encoding(environ: Environ) -> None:
    if environ.get("HTTP_CONTENT_ENCODING", "").strip().lower() not in ("", "identity"):
        detail = "Compressed bodies are not supported. Send the body without a Content-Encoding."
        error = APIProblem(detail, "unsupported-encoding", HTTPStatus.UNSUPPORTED_MEDIA_TYPE)
        error.headers = {"Accept-Encoding": "identity"}  # RFC 9110, section 15.5.16
        raise error
