"""The settings that Django's error page shows."""

from typing import Any
from urllib.parse import urlsplit

import pytest

from common.config.redis_url import parse_redis_url
from common.server.debug import URLMaskingFilter

URL = "redis://user:secret@localhost/0"


@pytest.mark.parametrize("value", [URL, urlsplit(URL), parse_redis_url(URL), "redis://localhost?password=secret"])
def test_url_that_can_hold_a_password_is_masked(value: Any) -> None:
    assert URLMaskingFilter().cleanse_setting("URL", value) == URLMaskingFilter.cleansed_substitute


@pytest.mark.parametrize("value", ["http://localhost:8001", 8001])
def test_other_values_are_shown(value: Any) -> None:
    assert URLMaskingFilter().cleanse_setting("URL", value) == value
