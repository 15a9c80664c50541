"""Renders the Markdown files in `common/manual/` as pages."""

import functools
import posixpath
import re
from itertools import pairwise
from pathlib import Path
from typing import TYPE_CHECKING, Any
from urllib.parse import urlsplit

from django.urls import reverse
from django.utils.safestring import SafeString, mark_safe
from rest_framework.exceptions import NotFound

from common.web.views import PageView

if TYPE_CHECKING:
    from markdown_it.token import Token

_FOLDER = Path(__file__).parents[1] / "manual"
_INDEX = "README.md"
_NON_ANCHOR_CHARACTERS = re.compile(r"[^\w\- ]")  # as on GitHub
_TITLE_TOKEN_COUNT = 3  # heading_open, inline, heading_close


class ManualView(PageView):
    """Show a page of the manual, such as `guide/users`, or the index."""

    template_name = "common/manual.html"
    is_public = True
    is_translated = False

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        page = kwargs.get("page")
        file = f"{page}.md" if page else _INDEX
        if page and file not in _list_pages():
            raise NotFound("The manual has no such page.")
        title, html = _render(file, reverse("manual"))
        return {"title": title, "html": html, "is_index": not page}


@functools.cache
def _list_pages() -> frozenset[str]:
    """Return the files of all pages but the index. A request can only choose among these, so it reads no other file."""
    return frozenset(file.relative_to(_FOLDER).as_posix() for file in _FOLDER.glob("*/*.md"))


@functools.cache
def _render(file: str, index_url: str) -> tuple[str, SafeString]:
    """Return the title of a page, and the rest of it as HTML."""
    from markdown_it import MarkdownIt  # noqa: PLC0415  the import would add a tenth to the startup time

    markdown = MarkdownIt("commonmark").enable("table")
    tokens = markdown.parse((_FOLDER / file).read_text(encoding="utf-8"))
    for token, next_token in pairwise([*tokens, tokens[-1]]):
        if token.type == "heading_open":
            token.attrSet("id", _NON_ANCHOR_CHARACTERS.sub("", next_token.content.lower()).replace(" ", "-"))
        if token.type == "table_open":
            token.attrSet("tabindex", "0")  # so that it can be scrolled with the keyboard
        if token.children:
            token.children = _rewrite_links(token.children, file, index_url)
    # HTML blocks are comments for the documentation tests.
    body = [token for token in tokens[_TITLE_TOKEN_COUNT:] if token.type != "html_block"]
    html = str(markdown.renderer.render(body, markdown.options, {}))
    return tokens[1].content, mark_safe(html)  # noqa: S308  the manual is part of the source


def _rewrite_links(tokens: list[Token], file: str, index_url: str) -> list[Token]:
    """Point the links of a paragraph to the manual. Drop images, and keep only the text of links to other files."""
    rewritten = []
    url = ""
    for token in tokens:
        if token.type == "link_open":
            url = _resolve_link(str(token.attrGet("href")), file, index_url)
            token.attrSet("href", url)
        is_dead_link = token.type in ("link_open", "link_close") and not url
        if token.type != "image" and not is_dead_link:
            rewritten.append(token)
    return rewritten


def _resolve_link(href: str, file: str, index_url: str) -> str:
    """Return the URL for a link in `file`, or "" if its target is a file outside the manual."""
    if urlsplit(href).scheme or href.startswith("#"):
        return href
    path, separator, anchor = href.partition("#")
    target = posixpath.normpath(posixpath.join(posixpath.dirname(file), path))
    if target == _INDEX:
        return f"{index_url}{separator}{anchor}"
    if target in _list_pages():
        return f"{index_url}/{target.removesuffix('.md')}{separator}{anchor}"
    return ""
