"""Read the links and forms of pages. BROWSER is the Accept header of a browser."""

import json
import re
from html import unescape
from html.parser import HTMLParser
from typing import Any

BROWSER = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8"

_LOADED = re.compile(
    r"""<(?:script|img|iframe|source|link)\b[^>]*?\b(?:src|href)\s*=\s*["']?([^"'\s>]+)""", re.IGNORECASE
)


def read_markup(page: Any) -> str:
    """Return the HTML of a response without the styles and scripts in it."""
    return re.sub(r"<(script|style)>.*?</\1>", "", page.content.decode(), flags=re.DOTALL)


def find_loaded_urls(page: str) -> list[str]:
    """Return the addresses that a page loads."""
    return _LOADED.findall(page)


class FormReader(HTMLParser):
    """Reads the fields that a browser would send from the POST forms of a page."""

    def __init__(self, page: str) -> None:
        super().__init__()
        self.fields: dict[str, list[str]] = {}
        self._is_post = False
        self._select = ""
        self._is_chosen = False  # an option whose text is its value
        self.feed(page)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = {name: value or "" for name, value in attrs}
        if tag == "form":
            self._is_post = attributes.get("method") == "post"
        if tag == "select":
            self._select = attributes["name"]
        if not self._is_post or "form" in attributes:  # the second is a field of another form
            return
        is_ticked = attributes.get("type") not in {"checkbox", "radio"} or "checked" in attributes
        if tag == "input" and is_ticked and "name" in attributes:
            self.fields.setdefault(attributes["name"], []).append(attributes.get("value", ""))
        is_selected = tag == "option" and "selected" in attributes
        if is_selected:
            self.fields[self._select] = [attributes.get("value", "")]
        self._is_chosen = is_selected and "value" not in attributes

    def handle_data(self, data: str) -> None:
        if self._is_chosen:
            self.fields[self._select] = [data]
            self._is_chosen = False


def read_form(page: Any) -> dict[str, list[str]]:
    """Return the fields that the form on a page would send."""
    return FormReader(page.content.decode()).fields


def read_raw_body(page: Any) -> Any:
    """Return the JSON body in the tab "Raw data" of a page of the browsable API."""
    [text] = re.findall('<textarea name="_content".*?>(.*?)</textarea>', page.text, re.DOTALL)
    return json.loads(unescape(text))
