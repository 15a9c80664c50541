"""The engine of Safari: Debian's WebKitGTK, driven with Selenium, on a virtual display."""

import shutil
from collections.abc import Iterator
from contextlib import contextmanager

import pytest
import requests
from selenium.webdriver import Remote, WebKitGTKOptions
from selenium.webdriver.remote.client_config import ClientConfig
from selenium.webdriver.remote.remote_connection import RemoteConnection

from tests.support.system.servers import HOST, Server, free_port

_PROGRAMS = ("WebKitWebDriver", "xvfb-run", "xauth")


class Driver(Server):
    """A server for Selenium, which runs one browser."""

    def __init__(self, command: list[str], timezone: str) -> None:
        port = free_port()
        self.url = f"http://{HOST}:{port}"
        super().__init__([*command, f"--port={port}"], {"TZ": timezone, "LC_ALL": "C"})

    def ready(self) -> bool:
        """Return whether it can start the browser."""
        try:
            return bool(requests.get(f"{self.url}/status", timeout=30).json()["value"]["ready"])
        except requests.ConnectionError:
            return False


@contextmanager
def open_browser(timezone: str) -> Iterator[Remote]:
    """Run a browser without cookies, in American English."""
    if missing := [name for name in _PROGRAMS if not shutil.which(name)]:
        pytest.skip(f"There is no {missing[0]} here. apt-get install webkit2gtk-driver xvfb xauth")
    with Driver(["xvfb-run", "--auto-servernum", "WebKitWebDriver"], timezone) as driver:
        connection = RemoteConnection(client_config=ClientConfig(driver.url))
        with Remote(connection, options=WebKitGTKOptions()) as browser:
            browser.set_window_size(1200, 900)
            yield browser
