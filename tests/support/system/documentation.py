"""Read the documentation: commands, their output, links and headings."""

import json
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urljoin

import requests

from tests.support.system.servers import ROOT

MANUAL = ROOT / "common" / "manual"
# The names of all pages but the index, such as `guide/users`.
MANUAL_PAGES = {page.relative_to(MANUAL).with_suffix("").as_posix() for page in MANUAL.rglob("*.md")} - {"README"}
PAGES = sorted(
    page.relative_to(ROOT)
    for pattern in ("*.md", ".github/*.md", "[a-z]*/README.md", "common/manual/**/*.md")
    for page in ROOT.glob(pattern)
)
ANYTHING = "..."

_COMMENT_OR_BLOCK = re.compile(
    r"^<!-- (?P<comment>.*?) -->$|^```(?P<language>\w*)\n(?P<text>.*?)^```$", re.MULTILINE | re.DOTALL
)
# These differ in each run: current times, new tokens and keys, ids, and durations.
_CHANGING = re.compile(
    r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d+Z|w2m_\w+|\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b|\b\d+\.\d+(?= ?ms\b)"
)


@dataclass
class Step:
    """Commands of a page, and what they print, or None if the page does not show it."""

    commands: str
    output: str | None = None
    language: str = ""


def parse_session(page: Path) -> list[Step | dict[str, str]]:
    """Return the steps of a page in order. A dictionary stands for a restart with these settings."""
    session: list[Step | dict[str, str]] = []
    skip = False
    previous_end = -1
    text = (ROOT / page).read_text()
    for match in _COMMENT_OR_BLOCK.finditer(text):
        comment, language = match["comment"], match["language"]
        if comment is not None:
            if comment.startswith("restart with "):
                session.append(dict(pair.split("=", 1) for pair in comment.removeprefix("restart with ").split()))
            skip = comment.startswith("not run")
            continue
        if language == "sh":
            if not skip:
                session.append(Step(match["text"]))
            previous_end = -1 if skip else match.end()
        else:
            follows = previous_end >= 0 and not text[previous_end : match.start()].strip()
            if follows and language in ("text", "json") and not skip:
                step = session[-1]
                assert isinstance(step, Step)
                step.output, step.language = match["text"], language
            previous_end = -1
        skip = False
    return session


def has_restart(page: Path) -> bool:
    """Return whether the page restarts the system with other settings."""
    return any(isinstance(step, dict) for step in parse_session(page))


def describe_difference(step: Step, output: str) -> str:
    """Return how the output differs from the page, or an empty text."""
    if step.output is None:
        return ""
    if step.language == "json":
        expected, actual = json.loads(_mask(step.output)), json.loads(_mask(output))
        if _matches(expected, actual):
            return ""
        return f"expected {json.dumps(expected, indent=1)}\nprinted  {json.dumps(actual, indent=1)}"
    pattern = ".*".join(re.escape(part) for part in _tidy(step.output).split(ANYTHING))
    if re.fullmatch(pattern, _tidy(output), re.DOTALL):
        return ""
    return f"expected:\n{_tidy(step.output)}\nprinted:\n{_tidy(output)}"


def _mask(text: str) -> str:
    return _CHANGING.sub("(changes)", text)


def _tidy(text: str) -> str:
    """Mask what changes, and strip trailing spaces, which editors remove."""
    return "\n".join(line.rstrip() for line in _mask(text).strip().splitlines())


def _matches(expected: Any, actual: Any) -> bool:
    """Compare JSON. `"..."` stands for any value; as the last item of a list, or as a key, for all others."""
    if expected == ANYTHING:
        return True
    if isinstance(expected, dict) and isinstance(actual, dict):
        others = expected.keys() - {ANYTHING}
        same_keys = others <= actual.keys() if ANYTHING in expected else others == actual.keys()
        return same_keys and all(_matches(expected[key], actual[key]) for key in others)
    if isinstance(expected, list) and isinstance(actual, list):
        if expected and expected[-1] == ANYTHING:
            expected, actual = expected[:-1], actual[: len(expected) - 1]
        return len(expected) == len(actual) and all(map(_matches, expected, actual, strict=True))
    return bool(expected == actual)


def read_first_token_command(installation: str) -> str:
    """Return the manual's command that creates the first token with "Compose" or on "Kubernetes"."""
    page = (ROOT / "common/manual/guide/access.md").read_text()
    (program,) = re.findall(f"^- {installation}: `(.*)`$", page, re.MULTILINE)
    (arguments,) = re.findall(r"w2meet user-service (create_token [^)]*)\)", page)
    return f"{program} {arguments}"


def find_links(page: Path) -> list[tuple[str, str]]:
    """Return the path and the heading of each link to a file of this repository."""
    text = re.sub(r"^```.*?^```$", "", (ROOT / page).read_text(), flags=re.MULTILINE | re.DOTALL)
    return re.findall(r"\]\((?![a-z]+:)([^)#]*)(?:#([^)]*))?\)", text)


def find_anchors(page: Path) -> set[str]:
    """Return the anchors that a page has on GitHub: those of its headings, and those of `<a id="...">`."""
    text = re.sub(r"^```.*?^```$", "", page.read_text(), flags=re.MULTILINE | re.DOTALL)
    titles = re.findall(r"^#+ (.*)$", text, re.MULTILINE)
    return {*map(to_anchor, titles), *re.findall(r'<a id="([^"]+)">', text)}


def to_anchor(heading: str) -> str:
    return re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")


def crawl_manual(index_url: str) -> set[str]:
    """Check every link between the pages of a served manual, and return the names of those that its index leads to."""
    links = {index_url}
    pages: dict[str, str] = {}
    while missing := {link.partition("#")[0] for link in links} - pages.keys():
        for address in missing:
            response = requests.get(address, timeout=30)
            assert response.status_code == 200, address
            pages[address] = response.text
            targets = {urljoin(address, href) for href in re.findall(r'<a href="([^"]+)"', response.text)}
            links |= {link for link in targets if link.startswith(index_url)}

    for link in links:
        address, _, heading = link.partition("#")
        assert not heading or f' id="{heading}"' in pages[address], link
    return {address.removeprefix(f"{index_url}/") for address in pages.keys() - {index_url}}
