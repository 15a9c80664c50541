"""Read the pages of the browsable API."""

import re
from html import unescape
from typing import Any

from tests.support.pages.parsing import BROWSER

HTML = {"Accept": BROWSER}
FORM = {**HTML, "Origin": "http://testserver"}
MARKUP = '<b onclick="x()">Tom & Jerry</b>'


def _to_text(html: str) -> str:
    return " ".join(unescape(re.sub("<[^>]*>", " ", html)).split())


def _find_links(html: str) -> dict[str, str]:
    return {_to_text(text): unescape(url) for url, text in re.findall('<a [^>]*?href="(.*?)".*?>(.*?)</a>', html)}


def _find_rows(page: Any) -> list[str]:
    return re.findall("<tr>(<td.*?)</tr>", page.text, re.DOTALL)


def read_rows(page: Any) -> list[dict[str, str]]:
    """Return the texts of the table's cells, by the label of their column."""
    cell = re.compile('<td data-label="(.*?)">(.*?)</td>', re.DOTALL)
    return [{label: _to_text(html) for label, html in cell.findall(row)} for row in _find_rows(page)]


def read_row_links(page: Any) -> list[dict[str, str]]:
    return [_find_links(row) for row in _find_rows(page)]


def read_links(page: Any) -> dict[str, str]:
    """Return URLs by the text of their link."""
    return _find_links(page.text)


def read_caption(page: Any) -> str:
    return _to_text(re.findall("<caption>(.*?)</caption>", page.text, re.DOTALL)[0])


def read_messages(page: Any, role: str = "status") -> str:
    return _to_text(" ".join(re.findall(f'role="{role}">(.*?)</div>', page.text, re.DOTALL)))


def read_delete_question(page: Any) -> str:
    return _to_text(re.findall('id="delete-title">(.*?)</h2>', page.text, re.DOTALL)[0])


def read_controls(page: Any, method: str = "put") -> dict[str, str]:
    """Return the texts of the controls of an HTML form, without the empty ones."""
    [form] = re.findall(f'id="{method}-object-form".*?</form>', page.text, re.DOTALL)
    inputs = re.findall('<input [^>]*?name="(.*?)" value="(.*?)"', form)
    text_areas = re.findall('<textarea [^>]*?name="(.*?)".*?>(.*?)</textarea>', form, re.DOTALL)
    selects = re.findall('<select [^>]*?name="([^"]*)">(?:(?!</select>).)*?value="([^"]*)" selected', form, re.DOTALL)
    return {name: unescape(text) for name, text in inputs + text_areas + selects if text}


def read_text_area(page: Any, name: str) -> str:
    return unescape(re.findall(f'<textarea [^>]*?name="{name}".*?>(.*?)</textarea>', page.text, re.DOTALL)[0])


def send_query_form(client: Any, path: str, texts: dict[str, Any]) -> Any:
    """Return the page of a query form, which redirects to its tidied URL."""
    response = client.get(path, texts, headers=HTML)
    return client.get(response["Location"], headers=HTML) if "Location" in response else response


def read_details(page: Any) -> dict[str, str]:
    """Return the facts above a table, by label."""
    return {label: _to_text(html) for label, html in re.findall("<dt>(.*?)</dt><dd>(.*?)</dd>", page.text)}
