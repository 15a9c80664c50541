"""Versioned URLs for static files, and template tags that link or inline them.

The version in a URL such as /static/1a2b3c4d5e6f/common/base.css lets browsers cache the file forever. Two releases
may run side by side, so each serves its files under any version, but marks only its own version as immutable.
"""

import re
from base64 import b64encode
from collections import defaultdict
from collections.abc import Iterator
from functools import cache
from hashlib import sha256
from pathlib import Path

import orjson
from django import template
from django.contrib.staticfiles import finders
from django.templatetags.static import static
from django.utils.html import format_html_join
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import gettext, override

from common.web.i18n import get_catalog_language

PREFIX = "/static/"
ROOT = Path(__file__).parents[2]

register = template.Library()
# The hashes of all inlined content by element name, for the Content-Security-Policy.
inline_hashes: defaultdict[str, list[str]] = defaultdict(list)


def iter_static_files(pattern: str = "*") -> Iterator[Path]:
    for folder in ("common", *sorted(path.name for path in ROOT.glob("*_service"))):
        yield from sorted(path for path in Path(ROOT, folder).glob(f"**/static/**/{pattern}") if path.is_file())


# A digest of the project's static files. Those of third-party packages get the default cache lifetime.
_CONTENTS = (f"{file.relative_to(ROOT)}\n".encode() + file.read_bytes() for file in iter_static_files())
VERSION: str = sha256(b"".join(_CONTENTS)).hexdigest()[:12]


@register.simple_tag
def scripts(*names: str) -> SafeString:
    """Load scripts once the page is parsed, in this order."""
    return format_html_join("", '<script src="{}" defer></script>', [(static(name),) for name in names])


@register.simple_tag
@cache
def inline(*names: str) -> SafeString:
    """Inline stylesheets or scripts as one element. On a slow connection, this saves a round trip."""
    text = "".join(Path(str(finders.find(name))).read_text(encoding="utf-8") for name in names)
    return _render_inline("style" if names[0].endswith(".css") else "script", text)


@register.simple_tag
def inline_texts() -> SafeString:
    """Inline the translations that our scripts use, except those that equal the English text."""
    return _render_texts(get_catalog_language())


@cache
def _render_texts(language: str) -> SafeString:
    messages: set[str] = set()
    for script in iter_static_files("*.js"):
        messages.update(re.findall(r'gettext\("([^"]+)"', script.read_text(encoding="utf-8")))
    with override(language):
        catalog = {message: gettext(message) for message in sorted(messages) if gettext(message) != message}
    return _render_inline("script", f"const TEXTS = {orjson.dumps(catalog).decode()};")


def _render_inline(element: str, text: str) -> SafeString:
    inline_hashes[element].append(f"'sha256-{b64encode(sha256(text.encode()).digest()).decode()}'")
    return mark_safe(f"<{element}>{text}</{element}>")  # noqa: S308  trusted content
