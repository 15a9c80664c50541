"""Django's development server shows edited files."""

import re
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from urllib.parse import urlsplit

import pytest
import requests

from tests.support.system.commands import command
from tests.support.system.servers import ROOT, Service, eventually

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Service]:
    """`runserver` in a copy of the code."""
    service = Service("suggestion-service")
    service.command = command("suggestion_service", "runserver", urlsplit(service.url).netloc)
    service.code = tmp_path_factory.mktemp("code")
    for package in ("common", "suggestion_service"):
        shutil.copytree(ROOT / package, service.code / package)
    with service:
        yield service


def fetch(server: Service, path: str) -> str:
    """Return the body of a response, or "" while the server restarts."""
    try:
        return requests.get(server.url + path, headers={"Accept-Language": "de"}, timeout=30).text
    except requests.RequestException:
        return ""


def save(server: Service, file: Path, content: bytes, *, until: Callable[[], bool]) -> None:
    """Save a file repeatedly, because Django misses a change before its first look at the files."""
    draft = server.code / "draft"

    def is_shown() -> bool:
        if until():
            return True
        draft.write_bytes(content)
        draft.replace(file)
        return False

    eventually(is_shown, f"the new {file.name}", pause_seconds=1)


@pytest.mark.parametrize(
    ("name", "path"),
    [
        ("common/web/static/common/base.css", "/manual"),
        ("common/web/static/common/docs.js", "/static/common/docs.js"),
        ("common/web/static/common/new.js", "/static/common/new.js"),
        ("common/manual/guide/suggestions.md", "/manual/guide/suggestions"),
    ],
)
def test_edited_file_is_served(server: Service, name: str, path: str) -> None:
    file, comment = server.code / name, f"edited {Path(name).name}"
    content = file.read_bytes() if file.exists() else b""
    eventually(lambda: fetch(server, path), "the old response")

    save(server, file, content + f"\n/* {comment} */\n".encode(), until=lambda: comment in fetch(server, path))


def test_edited_translation_of_a_script_is_served(server: Service) -> None:
    file = server.code / "common/web/locale/de/LC_MESSAGES/django.mo"

    def fetch_texts() -> str:
        return "".join(re.findall("const TEXTS = .*?</script>", fetch(server, "/find")))

    eventually(lambda: "nicht" in fetch_texts(), "the old translations")

    save(server, file, file.read_bytes().replace(b"nicht", b"NICHT"), until=lambda: "NICHT" in fetch_texts())
