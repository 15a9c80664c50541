"""These tests run with ACCESS=token. Dora is a user who is always free."""

from contextlib import suppress

import pytest
from django_redis import get_redis_connection

from tests.support.access.fixtures import *
from tests.support.access.tokens import ANN
from tests.support.meetings.events import ALWAYS
from tests.support.meetings.fixtures import *
from tests.support.meetings.reserved_time import DORA
from tests.support.pages.page_polls import SLOT, open_browser
from tests.support.store.crashes import Primaries
from user_service.exceptions import EmailTaken


@pytest.fixture
def ann(create_user, create_token):
    with suppress(EmailTaken):  # `build_poll_once` has restored her
        create_user(ANN, name="Ann")
    return create_token(ANN)


@pytest.fixture
def dora(create_user, create_token):
    with suppress(EmailTaken):
        create_user(DORA, name="Dora", availability=ALWAYS)
    return create_token(DORA)


@pytest.fixture
def build_poll_once(request, scenarios):
    """Return a function that calls `build(ann, phone)` once for each name in a module, and later restores its result.

    That replaces all data, so call it in an autouse fixture.
    """

    def build_poll_once(name, build):
        def build_with_cookies():
            phone = request.getfixturevalue("phone")
            return build(request.getfixturevalue("ann"), phone), phone.cookies

        poll, cookies = scenarios.restore_or_build(name, build_with_cookies, Primaries([get_redis_connection()]))
        request.getfixturevalue("phone").cookies = cookies
        return poll

    return build_poll_once


@pytest.fixture
def phone(dora):
    return open_browser(token=dora)


@pytest.fixture
def book(api_request, root):
    """Return a function that books Dora, and returns one that cancels that."""

    def book(booking_id="interview", **fields):
        body = {"title": "Interview", "attendees": [DORA], **SLOT, **fields}
        assert api_request("PUT", f"/bookings/{booking_id}", root, body).status_code == 201
        return lambda: api_request("DELETE", f"/bookings/{booking_id}", root)

    return book
