"""The parser for JSON bodies."""

import json
from typing import IO, Any

import orjson
from rest_framework import parsers
from rest_framework.exceptions import ParseError

from common.api.limits import MAX_BODY_BYTES, MAX_NAME_LENGTH
from common.exceptions import BodyTooLarge

MAX_DEPTH = 32


class JSONParser(parsers.JSONParser):
    """Parses JSON (RFC 8259) in UTF-8, up to 2 MiB and 32 levels deep. Duplicate keys are errors."""

    def parse(self, stream: IO[Any], *args: Any, **kwargs: Any) -> Any:
        body = read_limited(stream, "body", MAX_BODY_BYTES)
        try:
            data = orjson.loads(body)
        except orjson.JSONDecodeError as exc:
            raise ParseError(f"Invalid JSON: {exc}.") from None
        if body.count(b"[") + body.count(b"{") > MAX_DEPTH:  # most bodies have too few brackets to be nested deeply
            _validate_depth(data)
        # orjson keeps the last of two values with the same key. Only the standard parser exposes both.
        _DUPLICATE_KEY_CHECKER.decode(body.decode())
        return data


def read_limited(stream: IO[Any], name: str, limit: int) -> bytes:
    """Read a stream to its end. Raise BodyTooLarge if it exceeds `limit` bytes. `name` is the noun in that error."""
    body: bytes = stream.read(limit + 1)
    if len(body) > limit:
        raise BodyTooLarge(f"A {name} can have at most {limit} bytes.")
    return body


def _validate_depth(data: Any) -> None:
    # orjson accepts deeper nesting than later recursive code can handle, such as a message that quotes the value.
    level = [data]
    for _ in range(MAX_DEPTH + 1):
        children: list[Any] = []
        for value in level:
            if isinstance(value, dict):
                children.extend(value.values())
            elif isinstance(value, list):
                children.extend(value)
        if not children:
            return
        level = children
    raise ParseError(f"JSON may be nested at most {MAX_DEPTH} levels deep.")


def _reject_duplicate_keys(pairs: list[tuple[str, Any]]) -> None:
    seen = set()
    for key, _ in pairs:
        if key in seen:
            raise ParseError(f"The name {json.dumps(key[:MAX_NAME_LENGTH])} occurs twice in one object.")
        seen.add(key)


_DUPLICATE_KEY_CHECKER = json.JSONDecoder(object_pairs_hook=_reject_duplicate_keys, parse_int=str)
