"""The example page from availability_service/README.md, on another origin."""

import re
import threading
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from tests.support import factories
from tests.support.servers import HOST, ROOT, System

pytestmark = pytest.mark.extended


def test_page_of_another_origin_finds_a_time(browser: Browser, tmp_path: Path) -> None:
    readme = (ROOT / "availability_service/README.md").read_text()
    (source,) = re.findall("```html\n(<!doctype html>.*?)```", readme, re.DOTALL)
    with ThreadingHTTPServer((HOST, 0), partial(SimpleHTTPRequestHandler, directory=tmp_path)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        origin = f"http://{HOST}:{server.server_port}"
        with System(DATA_DIR=str(tmp_path / "data"), WEB_CONCURRENCY="1", ALLOWED_ORIGINS=origin) as system:
            (tmp_path / "page.html").write_text(source.replace("http://localhost:8003", system.suggestions))
            ann, bob = (factories.create_user(system.users, name, *factories.ALWAYS) for name in ("ann", "bob"))
            page = browser.new_page()
            page.goto(f"{origin}/page.html")
            page.get_by_role("textbox").fill(f"{ann}, {bob}")
            page.get_by_role("button").click()
            expect(page.locator("#answer")).to_have_text(re.compile(r"\d:00"))

            page.get_by_role("textbox").fill("zoe@example.org")
            page.get_by_role("button").click()
            expect(page.locator("#answer")).to_contain_text("Unknown attendees")
        server.shutdown()
