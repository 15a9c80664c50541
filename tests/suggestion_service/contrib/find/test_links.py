"""Links of the pages to other services."""

from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.pages.parsing import BROWSER


@pytest.mark.parametrize(
    ("host", "start"),
    [
        ("localhost:8003", "http://localhost:8001/start"),
        ("127.0.0.1", "http://127.0.0.1:8001/start"),
        ("[::1]:80", "http://[::1]:8001/start"),
    ],
)
def test_links_keep_the_host_name_of_the_browser(client: APIClient, settings: Any, host: str, start: str) -> None:
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"user-service": "http://localhost:8001"}

    page = client.get("/find", headers={"Host": host}, SERVER_PORT="8000")

    assert f'<a class="home" href="{start}">' in page.text


def test_the_examples_mention_seed_demo(client: APIClient, settings: Any) -> None:
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"user-service": "http://localhost:8001"}

    page = client.get("/", headers={"Accept": BROWSER}).text

    assert "seed_demo" in page[page.index("Try it") : page.index("The next hour in which two people can meet")]
