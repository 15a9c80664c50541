"""Our styles, scripts and images: as files with their version in the path, and written into a page.

Browsers keep /static/1a2b3c4d5e6f/common/people.css. Two releases may run side by side, so each serves its files under
any version. A browser keeps only those of this one.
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

PREFIX = "/static/"
ROOT = Path(__file__).parents[1]

register = template.Library()
# What the Content-Security-Policy allows inside a page, by element: the hashes of what `inline` has written.
inline_sources: defaultdict[str, list[str]] = defaultdict(list)


def iter_static_files(pattern: str = "*") -> Iterator[Path]:
    for folder in ("common", *sorted(path.name for path in ROOT.glob("*_service"))):
        yield from sorted(path for path in Path(ROOT, folder).glob(f"**/static/**/{pattern}") if path.is_file())


# A digest of all static files of ours. Those of packages have the default lifetime.
_CONTENTS = (f"{file.relative_to(ROOT)}\n".encode() + file.read_bytes() for file in iter_static_files())
VERSION = sha256(b"".join(_CONTENTS)).hexdigest()[:12]


@register.simple_tag
def scripts(*names: str) -> SafeString:
    """Load scripts once the page is parsed, in this order."""
    return format_html_join("", '<script src="{}" defer></script>', [(static(name),) for name in names])


@register.simple_tag
@cache
def inline(*names: str) -> SafeString:
    """Write styles or scripts into the page, as one element. A slow phone shows it earlier than if it asks for them."""
    text = "".join(Path(str(finders.find(name))).read_text(encoding="utf-8") for name in names)
    return _write("style" if names[0].endswith(".css") else "script", text)


@register.simple_tag
@cache
def inline_texts(language: str) -> SafeString:
    """Write the translations of what our scripts say into the page. Those that stay English are left out."""
    found = (re.findall(r'gettext\("([^"]+)"', file.read_text(encoding="utf-8")) for file in iter_static_files("*.js"))
    with override(language):
        texts = {text: gettext(text) for text in sorted({text for texts in found for text in texts})}
    changed = {text: form for text, form in texts.items() if form != text}
    return _write("script", f"const TEXTS = {orjson.dumps(changed).decode()};")


def _write(element: str, text: str) -> SafeString:
    inline_sources[element].append(f"'sha256-{b64encode(sha256(text.encode()).digest()).decode()}'")
    return mark_safe(f"<{element}>{text}</{element}>")  # noqa: S308  files of ours
