"""Helpers for the tests of the page "Find a time"."""

import re
from html import unescape
from typing import Any

# Monday to Sunday.
WEEK = {"start": "2030-01-07", "last_day": "2030-01-13", "timezone": "Europe/Berlin"}


def page_text(response: Any) -> str:
    """Return the text of a page."""
    return (
        " ".join(unescape(re.sub(r"<[^>]+>", " ", response.text)).split())
        .replace(" ,", ",")
        .replace(" .", ".")
        .replace(" :", ":")
    )
