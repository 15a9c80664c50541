"""What a CalDAV account keeps if it is sent again. These tests need no server, because nothing is synced."""

import pytest

from tests.support.calendars.calendar_api import WORK, put
from user_service.contrib.calendars import store
from user_service.contrib.calendars.crypto import decrypt_credentials

pytestmark = [pytest.mark.quick, pytest.mark.usefixtures("ann", "calendar_keys")]

LOGIN = {"url": "https://dav.example.org", "username": "ann", "password": "old"}
TEAM = ["/ann/team/"]


@pytest.mark.parametrize(
    ("changes", "selection"),
    [
        ({"password": "new"}, TEAM),
        ({"calendars": ["/ann/sport/"]}, ["/ann/sport/"]),
        ({"username": "lee"}, None),
        ({"url": "https://other.example.org"}, None),
    ],
    ids=["password", "calendars", "username", "url"],
)
def test_only_the_same_account_keeps_an_omitted_selection(client, changes, selection):
    put(client, WORK, {"kind": "caldav", **LOGIN, "calendars": TEAM})

    assert put(client, WORK, {"kind": "caldav", **LOGIN, **changes}).status_code == 202

    user, calendar = store.get_calendar("ann@example.org", "work")
    assert {"calendars": None, **decrypt_credentials(calendar, user)} == {**LOGIN, **changes, "calendars": selection}
