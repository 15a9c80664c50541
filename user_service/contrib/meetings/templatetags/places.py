"""Show the place of a meeting."""

import re

from django import template
from django.utils.html import escape, format_html
from django.utils.safestring import SafeString, mark_safe
from django.utils.text import Truncator

register = template.Library()

_LABEL_LENGTH = 30
# Punctuation at the end belongs to the sentence around the URL.
_URL = re.compile(r"""(https?://[^\s<>"]*[^\s<>".,;:!?)])""", re.IGNORECASE)


@register.filter
def linkify(place: str) -> SafeString:
    """Escape a text, and turn each URL in it into a link with a short label.

    Django's `urlize` decodes entities in a URL, so it would break `?id=1&region=eu`, which contains `&reg`.
    """
    parts = _URL.split(place)  # every second part is a URL
    html = "".join(_format_link(part) if index % 2 else escape(part) for index, part in enumerate(parts))
    return mark_safe(html)  # noqa: S308  every part is escaped


def _format_link(url: str) -> str:
    _scheme, _, address = url.partition("://")
    return format_html('<a href="{}" rel="nofollow">{}</a>', url, Truncator(address).chars(_LABEL_LENGTH))
