"""The manual: the READMEs that ship with this service, rendered as pages."""

import functools
import posixpath
import re
from enum import StrEnum
from itertools import pairwise
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple
from urllib.parse import urlsplit

from django.conf import settings
from django.urls import reverse
from django.utils.safestring import SafeString, mark_safe
from rest_framework.exceptions import NotFound

from common.optional_apps import is_folder_enabled
from common.web.links import get_public_url
from common.web.views import PageView

if TYPE_CHECKING:
    from markdown_it.token import Token

_PROJECT_ROOT = Path(__file__).parents[2]
_README = "README.md"
_NON_ANCHOR_CHARACTERS = re.compile(r"[^\w\- ]")  # as on GitHub
_TITLE_TOKEN_COUNT = 3  # heading_open, inline, heading_close


class Group(StrEnum):
    """The headings in the manual's table of contents."""

    CORE = "Core"
    OPTIONAL_APPS = "Optional apps"
    OPERATING = "Operating"
    CONTRIBUTING = "Contributing"


class _Link(NamedTuple):
    url: str
    title: str


class ManualView(PageView):
    """Show the README of a folder or, without a folder, the table of contents."""

    template_name = "common/manual.html"
    is_public = True
    is_translated = False

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        other_manuals = {
            service: f"{url}/{prefix}manual"
            for service, prefix in settings.PATH_PREFIXES.items()
            if service != settings.SERVICE_NAME and (url := get_public_url(self.request, service))
        }
        if not kwargs.get("folder"):
            return {"title": "Manual", "contents": _build_contents(other_manuals)}
        titles = get_readme_titles()
        folder = kwargs["folder"]
        if folder not in titles:
            raise NotFound("The manual has no such page.")
        return {"title": titles[folder], "readme_html": render_readme(folder, tuple(other_manuals.items()))}


def _build_contents(other_manuals: dict[str, str]) -> dict[Group, list[_Link]]:
    contents: dict[Group, list[_Link]] = {group: [] for group in Group}
    for folder, title in get_readme_titles().items():
        contents[_get_group(folder)].append(_Link(reverse("manual-page", args=[folder]), title))
    contents[Group.CORE] += [_Link(url, f"Manual of {service}") for service, url in other_manuals.items()]
    return {group: links for group, links in contents.items() if links}


def _get_group(folder: str) -> Group:
    parts = set(folder.split("/"))
    if "contrib" in parts:
        return Group.OPTIONAL_APPS
    if parts & {"compose", "management", "store"}:
        return Group.OPERATING
    return Group.CONTRIBUTING if folder in ("common", "common/frameworks") else Group.CORE


@functools.cache
def get_readme_titles() -> dict[str, str]:
    """Return the title of each README by its folder. A container only has those of its service and of `common`."""
    service_package = settings.SERVICE_NAME.replace("-", "_")
    titles = {}
    for package in (service_package, "common", "compose"):
        for file in sorted(Path(_PROJECT_ROOT, package).rglob(_README)):
            folder = file.parent.relative_to(_PROJECT_ROOT).as_posix()
            if is_folder_enabled(folder):
                first_line = _read_readme(folder).partition("\n")[0]
                titles[folder] = first_line.strip("# ")
    return titles


def _read_readme(folder: str) -> str:
    return Path(_PROJECT_ROOT, folder, _README).read_text(encoding="utf-8")


@functools.lru_cache(maxsize=64)
def render_readme(folder: str, other_manuals: tuple[tuple[str, str], ...]) -> SafeString:
    """Render a README as HTML, without its title. `other_manuals` pairs each other service with its manual's URL."""
    from markdown_it import MarkdownIt  # noqa: PLC0415  the import would add a tenth to the startup time

    markdown = MarkdownIt("commonmark").enable("table")
    tokens = markdown.parse(_read_readme(folder))
    for token, next_token in pairwise([*tokens, tokens[-1]]):
        if token.type == "heading_open":
            token.attrSet("id", _NON_ANCHOR_CHARACTERS.sub("", next_token.content.lower()).replace(" ", "-"))
        if token.type == "table_open":
            token.attrSet("tabindex", "0")  # so that it can be scrolled with the keyboard
        if token.children:
            token.children = _rewrite_links(token.children, folder, dict(other_manuals))
    # HTML blocks are comments for the documentation tests.
    body = [token for token in tokens[_TITLE_TOKEN_COUNT:] if token.type != "html_block"]
    html = str(markdown.renderer.render(body, markdown.options, {}))
    return mark_safe(html)  # noqa: S308  the READMEs are part of the source


def _rewrite_links(tokens: "list[Token]", folder: str, other_manuals: dict[str, str]) -> "list[Token]":
    """Point the links of a paragraph to the manual. Drop images, and keep only the text of links to other files."""
    rewritten = []
    url = ""
    for token in tokens:
        if token.type == "link_open":
            url = _resolve_link(str(token.attrGet("href")), folder, other_manuals)
            token.attrSet("href", url)
        is_dead_link = token.type in ("link_open", "link_close") and not url
        if token.type != "image" and not is_dead_link:
            rewritten.append(token)
    return rewritten


def _resolve_link(href: str, folder: str, other_manuals: dict[str, str]) -> str:
    """Return the URL for a link in the README of `folder`, or "" if no manual serves its target."""
    if urlsplit(href).scheme or href.startswith("#"):
        return href
    path, separator, anchor = href.partition("#")
    target = posixpath.normpath(posixpath.join(folder, path)).removesuffix(f"/{_README}")
    service = target.partition("/")[0].replace("_", "-")
    manual_url = reverse("manual") if target in get_readme_titles() else other_manuals.get(service)
    if not manual_url or not is_folder_enabled(target):
        return ""
    return f"{manual_url}/{target}{separator}{anchor}"
