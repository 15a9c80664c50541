"""A private CA needs the key usage extension. The error says so, and the manual's command makes such a CA."""

import re

import pytest

from tests.support.calendars.calendar_api import WORK, connect, get_work_calendar, put, sync_again, sync_due
from tests.support.calendars.oauth_calendars import Google
from tests.support.calendars.unread_time import feed_server, later
from tests.support.config.environment import SETTINGS_PAGE
from tests.support.system.certificates import NO_KEY_USAGE, PLAIN_CA_COMMAND, create_private_ca

pytestmark = pytest.mark.usefixtures("ann", "oauth_settings", "calendar_keys")


@pytest.fixture
def add_feed(client, tmp_path, monkeypatch):
    def add_feed(ca_command):
        context, authority = create_private_ca(tmp_path, ca_command)
        monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(authority))
        with feed_server() as server:
            server.wrap(context)
            put(client, WORK, {"kind": "feed", "url": server.url.replace("http:", "https:")})
            sync_due()
        return get_work_calendar(client)

    return add_feed


def test_error_of_a_feed_has_the_reason_of_openssl(add_feed, caplog):
    work = add_feed(PLAIN_CA_COMMAND)

    assert work["reason"] == f"127.0.0.1 has no valid certificate. OpenSSL reports: {NO_KEY_USAGE}."
    assert NO_KEY_USAGE in caplog.text


def test_ca_from_the_command_in_the_manual_is_accepted(add_feed):
    [command] = re.findall(r"^openssl req .*?(?=\n```)", SETTINGS_PAGE.read_text(), re.DOTALL | re.MULTILINE)

    assert add_feed(command)["state"] == "ok"


@pytest.mark.parametrize("hours", [0, 2], ids=["API", "token endpoint"])
def test_error_of_an_account_has_the_reason_of_openssl(client, settings, tmp_path, hours):
    with Google() as google:
        settings.GOOGLE_URL = google.url
        connect(client, google)
        google.wrap(create_private_ca(tmp_path)[0])
        settings.GOOGLE_URL = google.url.replace("http:", "https:")

        with later(hours=hours):
            work = sync_again(client)

    assert work["reason"].startswith("Google Calendar has no valid certificate. OpenSSL reports: unable to get local")
