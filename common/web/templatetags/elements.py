"""Decorative elements of the pages. Screen readers skip them, so each one needs a text beside it."""

import zlib

from django import template
from django.utils.html import format_html
from django.utils.safestring import SafeString

register = template.Library()

AVATAR_COLORS = 8  # the classes `color-0` and so on, in base.css
# Outlines on a grid of 24 by 24.
_ICON_PATHS = {
    "account": "M8 8a4 4 0 1 0 8 0 4 4 0 1 0-8 0M4 21c0-8 16-8 16 0",
    "calendar": "M4 5h16v16H4zM4 10h16M8 3v4M16 3v4",
    "clock": "M3 12a9 9 0 1 0 18 0 9 9 0 1 0-18 0M12 7v5l3 2",
    "place": "M12 22c-3-3-7-7-7-12a7 7 0 0 1 14 0c0 5-4 9-7 12M10 10a2 2 0 1 0 4 0 2 2 0 1 0-4 0",
    "plus": "M3 12a9 9 0 1 0 18 0 9 9 0 1 0-18 0M12 8v8M8 12h8",
    "search": "M4 11a7 7 0 1 0 14 0 7 7 0 1 0-14 0M16 16l5 5",
}


@register.simple_tag
def icon(name: str) -> SafeString:
    return format_html(
        '<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d="{}"/></svg>', _ICON_PATHS[name]
    )


@register.simple_tag
def avatar(name: str) -> SafeString:
    """Return a person's initials in a circle. A name has the same color on every page."""
    color = zlib.crc32(name.encode()) % AVATAR_COLORS
    html = '<span class="avatar color-{}" data-initials="{}" aria-hidden="true"></span>'
    return format_html(html, color, format_initials(name))


def format_initials(name: str) -> str:
    """Return the first letters of the first and the last word. A suffix, such as in `Ann (2)`, does not count."""
    letters = [word[0] for word in name.split() if word[0].isalpha()] or [name[:1]]
    return "".join(letters[:1] + letters[1:][-1:]).upper()
