"""The token of a request, and where a login may lead."""

import pytest
from django.test import RequestFactory
from rest_framework.exceptions import AuthenticationFailed

from common.api.authentication import MAX_TOKEN_LENGTH, get_request_token
from common.web.links import get_next_url


@pytest.mark.parametrize(
    "header",
    [
        "Basic abc",
        "Bearer",
        "Bearer abc,Bearer def",
        pytest.param(f"Bearer {'a' * (MAX_TOKEN_LENGTH + 1)}", id="too long"),
    ],
)
def test_malformed_authorization_header_is_rejected(header: str) -> None:
    with pytest.raises(AuthenticationFailed, match="Send one Authorization header"):
        get_request_token(RequestFactory().get("/", headers={"Authorization": header}))


@pytest.mark.parametrize(
    ("url", "is_followed"), [("https://testserver/users", True), ("http://testserver/users", False)]
)
def test_login_over_https_does_not_lead_to_http(url: str, is_followed: bool) -> None:
    request = RequestFactory().get("/login", {"next": url}, secure=True)

    assert get_next_url(request) == (url if is_followed else "")
