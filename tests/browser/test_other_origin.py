"""A page on another origin calls the API."""

import threading
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from playwright.sync_api import Browser

from tests.support.system.servers import HOST, System
from tests.support.users import factories

pytestmark = pytest.mark.extended

FETCH_JSON = "async (url) => (await fetch(url)).json()"


def test_page_of_another_origin_finds_a_time(browser: Browser, tmp_path: Path) -> None:
    with ThreadingHTTPServer((HOST, 0), partial(SimpleHTTPRequestHandler, directory=tmp_path)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        origin = f"http://{HOST}:{server.server_port}"
        with System(DATA_DIR=str(tmp_path / "data"), WEB_CONCURRENCY="1", ALLOWED_ORIGINS=origin) as system:
            (tmp_path / "page.html").write_text("<!doctype html><title>When can we meet?</title>")
            ann, bob = (factories.create_user(system.users, name, *factories.ALWAYS) for name in ("ann", "bob"))
            page = browser.new_page()
            page.goto(f"{origin}/page.html")

            result = page.evaluate(FETCH_JSON, f"{system.suggestions}/suggestions?attendees={ann},{bob}")
            problem = page.evaluate(FETCH_JSON, f"{system.suggestions}/suggestions?attendees=zoe@example.org")

            assert result["suggestions"][0]["available_count"] == 2
            assert problem["unknown_attendees"] == ["zoe@example.org"]
        server.shutdown()
