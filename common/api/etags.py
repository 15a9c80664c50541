"""The syntax of entity tags.

Each format of a resource needs a tag of its own (RFC 9110, section 8.8.3): despite `Vary: Accept`, a browser offers the
tag of its cached page when a script asks for JSON, and uses that page after a 304.
"""

import re

from django.http import HttpRequest
from django.utils.http import parse_etags

# A compressing proxy prefixes an ETag with `W/`, or appends the name of its encoding.
_PROXY_AFFIXES = re.compile('^W/|-(br|deflate|gzip|zstd)(?="$)')
_VARIANT = re.compile(r'\+\w+(?="$)')


def add_variant(etag: str, variant: str) -> str:
    """Return the tag for another format of a resource. In the precondition of a change, it counts as `etag`."""
    return f'{etag[:-1]}+{variant}"'


def get_precondition_headers(request: HttpRequest) -> dict[str, str]:
    return {name: request.headers[name] for name in ("If-Match", "If-None-Match") if name in request.headers}


def parse_response_etags(header: str) -> set[str]:
    """Return the tags in a request header, in the form in which we sent them."""
    return {_PROXY_AFFIXES.sub("", etag) for etag in parse_etags(header)}


def parse_resource_etags(header: str) -> set[str]:
    """Return the tags in a request header, without what `add_variant` has added."""
    return {_VARIANT.sub("", etag) for etag in parse_response_etags(header)}
