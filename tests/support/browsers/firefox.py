"""Firefox from conda-forge, driven with Selenium, without a screen."""

from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from selenium.webdriver import FirefoxOptions, Remote
from selenium.webdriver.remote.client_config import ClientConfig
from selenium.webdriver.remote.remote_connection import RemoteConnection

from compose.launcher import conda_forge
from tests.support.browsers.webkit import Driver
from tests.support.system.servers import free_port


@contextmanager
def open_browser(timezone: str) -> Iterator[Remote]:
    """Run a browser without cookies, in American English."""
    options = FirefoxOptions()
    options.add_argument("-headless")
    options.set_preference("intl.accept_languages", "en-US")
    try:
        options.binary_location = conda_forge.get_or_install("FirefoxApp/firefox", "firefox")
        driver = conda_forge.get_or_install("geckodriver", "geckodriver")
    except OSError as exc:
        pytest.skip(f"Firefox cannot be installed: {exc}")
    with Driver([driver, f"--websocket-port={free_port()}"], timezone) as server:
        connection = RemoteConnection(client_config=ClientConfig(server.url))
        with Remote(connection, options=options) as browser:
            browser.set_window_size(1200, 900)
            yield browser
