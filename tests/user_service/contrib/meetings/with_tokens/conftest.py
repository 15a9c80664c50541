"""These tests run with ACCESS=token. Dora is a user who is always free."""

import pytest

from tests.support.access.fixtures import *
from tests.support.meetings.events import ALWAYS
from tests.support.meetings.fixtures import *
from tests.support.meetings.reserved_time import DORA
from tests.support.pages.page_polls import SLOT, open_browser


@pytest.fixture
def dora(create_user, create_token):
    create_user(DORA, name="Dora", availability=ALWAYS)
    return create_token(DORA)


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
