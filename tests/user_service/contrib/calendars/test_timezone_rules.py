"""Unchanged calendars are parsed again after an update of the time zone rules."""

import pytest

from tests.support.api.stub_server import StubServer, respond_with
from tests.support.calendars import calendar_providers as dav
from tests.support.calendars.calendar_api import CALENDARS, NINE, busy, interval, put, sync_due
from tests.support.calendars.calendar_files import calendar, event
from tests.support.config.timezone_rules import install_former_rules
from tests.support.system.commands import run

HOME = "/remote.php/dav/calendars/ann@example.org/"


def build_file(hour):
    return calendar(event(f"DTSTART;TZID=Asia/Almaty:{NINE:%Y%m%d}T{hour}0000", "DURATION:PT1H"))


@pytest.mark.long
@pytest.mark.usefixtures("calendar_keys", "ann")
def test_upload_follows_new_rules_at_once_and_other_sources_at_their_next_sync(client, settings, tmp_path):
    install_former_rules(tmp_path)
    env = {"CALENDAR_KEYS": settings.CALENDAR_KEYS[0], "CALENDAR_PRIVATE_NETWORKS": "127.0.0.0/8"}
    with StubServer() as feed, dav.Nextcloud() as server:
        feed.behave = respond_with(build_file(18), "200 OK", "text/calendar")
        server.routes[f"PROPFIND {HOME}"] = dav.multistatus(dav.response(f"{HOME}work/", dav.calendar(version="v1")))
        data = f"<C:calendar-data>{build_file(21).decode()}</C:calendar-data>"
        server.routes[f"REPORT {HOME}work/"] = dav.multistatus(dav.response(f"{HOME}work/1.ics", data))
        account = {"kind": "caldav", "url": server.url, "username": dav.USERNAME, "password": dav.PASSWORD}
        for name, body in {"upload": build_file(15), "feed": {"kind": "feed", "url": feed.url}, "dav": account}.items():
            put(client, f"{CALENDARS}/{name}", body)
        assert run("user_service", "run_worker", "--once", PYTHONPATH=str(tmp_path), **env).code == 0
        assert busy(client) == [interval(0, 1), interval(3, 4), interval(6, 7)]

        for name in ("feed", "dav"):
            client.post(f"{CALENDARS}/{name}/refresh")
        sync_due()

    assert busy(client) == [interval(1, 2), interval(4, 5), interval(7, 8)]
