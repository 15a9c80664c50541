"""What Ann has chosen in a CalDAV account either counts, or she is told."""

import re
from datetime import timedelta
from html import unescape

import pytest
from cryptography.fernet import Fernet
from django.test import Client

from tests.support.calendars.caldav_servers import PASSWORD, USERNAME, Radicale
from tests.support.calendars.calendar_api import (
    CALENDARS,
    NINE,
    WORK,
    busy,
    event,
    get_warnings,
    get_work_calendar,
    interval,
    put,
    sync_again,
    sync_due,
)
from tests.support.store.crashes import run_with_pause
from tests.support.system.servers import HOST
from user_service.contrib.calendars import services, store, sync
from user_service.contrib.calendars.connect.selection import get_selection_to_keep
from user_service.contrib.calendars.models import Calendar, CalendarKind

pytestmark = pytest.mark.usefixtures("ann", "calendar_keys")

ANN = "ann@example.org"
PAGE = "/week/ann@example.org/calendars"
HOURS = {"own": (0, 1), "team": (2, 3), "sport": (4, 5), "new": (6, 7)}
OPTIONS = {"owner": "ann@work.example", "tentative": "free", "transparent": "busy"}
UNLISTED = "127.0.0.1 does not list this calendar."
CHOOSE_ADVICE = '<a href="?choose=work#choices">deselect it or choose another</a>'


class Server(Radicale):
    """Radicale, with calendars that have display names."""

    def get_url(self, name):
        return f"{self.url}{self.home}{name}/"

    def create(self, name, title=""):
        """Add a calendar with one appointment."""
        self.add_calendar(name)
        prop = f"<prop><displayname>{title or f'The {name}'}</displayname></prop>"
        body = f'<propertyupdate xmlns="DAV:"><set>{prop}</set></propertyupdate>'
        assert self.session.request("PROPPATCH", self.get_url(name), data=body).ok
        self.put(name, "1", *(line for line in event(*HOURS[name]) if line.startswith("DT")))

    def build_account(self, *selection):
        account = {"kind": "caldav", "url": self.url, "username": USERNAME, "password": PASSWORD}
        return account | ({"calendars": [self.get_url(name) for name in selection]} if selection else {})


@pytest.fixture
def server(client):
    """Ann has chosen `own` and `team`, but not `sport`."""
    with Server() as server:
        for name in ("own", "team", "sport"):
            server.create(name)
        assert put(client, WORK, server.build_account("own", "team") | OPTIONS).status_code == 202
        sync_due()
        assert busy(client) == busy_in("own", "team")
        yield server


def busy_in(*names):
    return [interval(*HOURS[name]) for name in names]


def list_choices():
    """Return the labels under "Choose calendars", each with whether it is ticked."""
    page = Client().get(f"{PAGE}?choose=work").text
    labels = re.findall(r'name="counts" value="[^"]*"( checked)?>(.*?)</label>', page, re.DOTALL)
    return [(" ".join(unescape(re.sub("<[^>]*>", "", label)).split()), bool(checked)) for checked, label in labels]


def choose(server, *names):
    assert Client().post(PAGE, {"choose": "work", "counts": list(map(server.get_url, names))}).status_code == 302


@pytest.mark.parametrize("url_end", ["", "/"])
def test_password_that_is_sent_again_keeps_the_selection(client, server, url_end):
    put(client, WORK, server.build_account() | {"password": "mistyped"})
    sync_due()

    put(client, WORK, server.build_account() | {"url": server.url + url_end})
    sync_due()

    assert (get_work_calendar(client)["state"], busy(client)) == ("ok", busy_in("own", "team"))


def test_selection_in_the_request_replaces_the_stored_one(client, server):
    put(client, WORK, server.build_account("sport"))
    sync_due()

    assert busy(client) == busy_in("sport")


@pytest.mark.parametrize("field", ["url", "username"])
def test_another_account_does_not_inherit_the_selection(client, server, field):
    account = server.build_account()

    put(client, WORK, account | {field: f"{account[field]}/other"})
    put(client, WORK, account)
    sync_due()

    assert busy(client) == busy_in("own", "team", "sport")


def test_selection_is_kept_while_the_server_shows_none_of_it(client, server):
    put(client, WORK, server.build_account("gone"))
    sync_due()

    put(client, WORK, server.build_account())
    sync_due()

    assert "shows none of the chosen calendars" in client.get(WORK).text


def test_account_can_be_sent_again_after_its_key_was_lost(client, server, settings):
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]

    assert put(client, WORK, server.build_account()).status_code == 202
    sync_due()

    assert busy(client) == busy_in("own", "team", "sport")


def test_selection_that_changes_while_the_password_is_saved_is_kept(client, server):
    def choose_sport():
        services.change_caldav_account(ANN, "work", {"calendars": [server.get_url("sport")]}, host=HOST)

    credentials = {"url": server.url, "username": USERNAME, "password": PASSWORD}
    calendar = Calendar(name="work", kind=CalendarKind.CALDAV)
    _, has_paused = run_with_pause(lambda: services.save_source(ANN, calendar, credentials), b"HSET", choose_sport)
    sync_due()

    assert (has_paused, busy(client)) == (True, busy_in("sport"))


def test_unlisted_calendar_is_missing_under_its_last_name_until_it_returns(client, server):
    server.delete_calendar("team")

    for _ in range(2):
        work = sync_again(client)
        assert (work["state"], work["missing"]) == ("ok", [{"name": "The team", "reason": UNLISTED}])
        assert (busy(client), get_warnings(client)) == (busy_in("own", "team"), {"partial"})
    page = Client().get(PAGE).text
    assert ("Up to date" in page, "The team is missing." in page, CHOOSE_ADVICE in page) == (False, True, True)
    assert "Check your calendars" in Client().get("/week/ann@example.org").text

    server.create("team")
    assert (sync_again(client)["missing"], busy(client), get_warnings(client)) == ([], busy_in("own", "team"), set())


def test_unlisted_calendar_can_be_told_from_a_namesake_and_deselected(client, server):
    """On Nextcloud, a shared calendar gets another URL if its owner changes."""
    server.delete_calendar("team")
    server.create("new", "The team")
    sync_again(client)
    assert list_choices() == [("The own", True), ("The sport", False), ("The team", False), ("The team missing", True)]

    choose(server, "own", "new")
    assert [is_ticked for _, is_ticked in list_choices()] == [True, False, True, False]
    sync_due()

    assert (busy(client), get_warnings(client)) == (busy_in("own", "new"), set())
    assert list_choices() == [("The own", True), ("The sport", False), ("The team", True)]


def test_new_calendar_can_be_chosen_when_all_chosen_ones_are_gone(client, server):
    for name in ("own", "team", "sport"):
        server.delete_calendar(name)
    assert [item["name"] for item in sync_again(client)["missing"]] == ["The own", "The team"]
    server.create("new")

    work = sync_again(client)

    assert (work["state"], work["reason"]) == ("failing", "127.0.0.1 shows none of the chosen calendars.")
    assert ([item["name"] for item in work["missing"]], busy(client)) == (
        ["The own", "The team"],
        busy_in("own", "team"),
    )
    assert CHOOSE_ADVICE in Client().get(PAGE).text
    assert list_choices() == [("The new", False), ("The own missing", True), ("The team missing", True)]

    choose(server, "new")
    sync_due()
    assert (busy(client), get_warnings(client)) == (busy_in("new"), set())


def test_calendars_can_be_chosen_if_the_first_sync_finds_none_of_the_selection(client, server):
    client.delete(WORK)
    put(client, WORK, server.build_account("typo"))
    sync_due()

    assert CHOOSE_ADVICE in Client().get(PAGE).text
    assert list_choices() == [("The own", False), ("The sport", False), ("The team", False), ("typo missing", True)]


def test_advice_to_choose_gives_way_while_the_server_is_unreachable(client, server):
    server.delete_calendar("team")
    sync_again(client)
    server.stop()

    assert sync_again(client)["state"] == "failing"

    page = Client().get(PAGE).text
    assert (CHOOSE_ADVICE in page, "enter the account again" in page) == (False, True)


def test_other_spelling_of_a_selected_url_is_not_missing(client, server):
    put(client, WORK, server.build_account() | {"calendars": ["/ann/%6fwn", "/ann/team", "/ann/team/"]})
    assert sync_again(client)["missing"] == []

    server.delete_calendar("team")

    assert [item["name"] for item in sync_again(client)["missing"]] == ["The team"]


def test_unlisted_calendar_keeps_its_name_after_new_options(client, server):
    server.delete_calendar("team")

    assert put(client, WORK, sync_again(client) | {"tentative": "busy"}).status_code == 202

    assert [item["name"] for item in sync_again(client)["missing"]] == ["The team"]


def test_account_without_a_selection_misses_no_deleted_calendar(client, server):
    client.delete(WORK)
    put(client, WORK, server.build_account())
    sync_due()

    server.delete_calendar("team")

    assert (sync_again(client)["missing"], busy(client), get_warnings(client)) == ([], busy_in("own", "sport"), set())


@pytest.mark.parametrize("changes", [{"name": "Anna"}, {"timezone": "Asia/Tokyo"}], ids=["same zone", "new zone"])
def test_calendar_with_its_own_url_fails_and_keeps_its_times_until_it_returns(client, server, changes):
    put(client, WORK, server.build_account() | {"url": server.get_url("team")})
    sync_due()
    server.delete_calendar("team")
    assert client.patch("/users/ann@example.org", changes, format="json").status_code == 200

    for _ in range(2):
        work = sync_again(client)
        assert (work["state"], work["reason"]) == ("failing", "127.0.0.1 has nothing at this address.")
        assert (busy(client), get_warnings(client)) == (busy_in("team"), {"stale"})

    server.create("team")
    assert (sync_again(client)["state"], busy(client), get_warnings(client)) == ("ok", busy_in("team"), set())


def test_mistyped_url_below_her_home_does_not_sync_her_default_calendars(client, server):
    client.delete(WORK)
    put(client, WORK, server.build_account() | {"url": server.get_url("sprot")})

    work = sync_again(client)

    assert (work["state"], work["reason"], busy(client)) == ("failing", "127.0.0.1 has nothing at this address.", [])


def test_selection_survives_a_mistyped_user_name(client, server):
    for username, state in (("anm", "refused"), (USERNAME, "ok")):
        form = {"add": "caldav", "name": "work", "may_replace": "on"} | server.build_account() | {"username": username}
        assert Client().post(PAGE, form).status_code == 302
        assert sync_again(client)["state"] == state

    assert busy(client) == busy_in("own", "team")


def test_all_day_event_of_an_unchanged_calendar_follows_a_new_time_zone(client, server):
    server.put("own", "2", f"DTSTART;VALUE=DATE:{NINE + timedelta(days=5):%Y%m%d}")
    sync_again(client)

    client.patch("/users/ann@example.org", {"timezone": "Asia/Tokyo"}, format="json")
    sync_again(client)

    assert busy(client)[-1]["start"].endswith("T15:00:00Z")


def change_password(password, **fields):
    form = {"change_password": "work", "host": HOST, "password": password} | fields
    return Client().post(PAGE, form)


def is_password_form_open():
    [attributes] = re.findall('<details class="password"(.*?)>', Client().get(PAGE).text)
    return attributes == " open"


def test_new_password_changes_nothing_else_even_after_a_typo(client, server):
    choices = list_choices()
    assert not is_password_form_open()
    server.set_password("new secret")
    assert sync_again(client)["state"] == "refused"
    assert is_password_form_open()

    assert change_password("new secert")["Location"] == f"{PAGE}#saved"
    assert (get_work_calendar(client)["state"], is_password_form_open()) == ("waiting", False)
    sync_due()
    assert (get_work_calendar(client)["state"], is_password_form_open()) == ("refused", True)
    assert (list_choices(), busy(client)) == (choices, busy_in("own", "team"))
    page = Client().get(PAGE).text
    assert [words for words in ("secert", PASSWORD, "Your calendars are saved") if words in page] == []

    change_password("new secret")
    sync_due()
    assert get_work_calendar(client).items() >= ({"state": "ok"} | OPTIONS).items()
    assert (list_choices(), busy(client), get_warnings(client)) == (choices, busy_in("own", "team"), set())
    assert "Your calendars are saved" in Client().get(PAGE).text


def test_sync_with_the_old_password_cannot_undo_the_new_one(client, server):
    server.set_password("new secret")
    user, before = store.get_calendar("ann@example.org", "work", with_cache=True)
    result = sync.sync(before, user)

    change_password("new secret")
    store.change_calendar_if_current(user.email, "work", result.generation, lambda _: result)
    sync_due()

    assert get_work_calendar(client)["state"] == "ok"


@pytest.mark.parametrize(
    ("password", "fields", "status", "message"),
    [
        ("", {}, 400, "This field is required."),
        ("x" * 501, {}, 400, "at most 500 characters"),
        ("a\0b", {}, 400, "Null characters"),
        ("typed", {"host": "old.example.org"}, 409, "This account is now at 127.0.0.1."),
        ("typed", {"change_password": "removed"}, 404, "There is no calendar removed."),
        ("typed", {"change_password": "pushed"}, 404, "There is no calendar pushed."),
    ],
    ids=["empty", "long", "null", "other host", "removed", "other kind"],
)
def test_rejected_password_changes_nothing(client, server, password, fields, status, message):
    put(client, f"{CALENDARS}/pushed", {"kind": "busy", "intervals": []})
    before = store.get_calendars_with_caches("ann@example.org")

    page = change_password(password, **fields)

    assert (page.status_code, message in page.text, 'value="typed"' in page.text) == (status, True, False)
    assert store.get_calendars_with_caches("ann@example.org") == before


def test_account_whose_key_is_lost_has_to_be_entered_again(client, server, settings):
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]

    for page in (change_password("typed"), Client().post(PAGE, {"choose": "work", "counts": server.get_url("own")})):
        assert (page.status_code >= 400, "Add this calendar again." in page.text) == (True, True)

    sync_again(client)
    page = Client().get(PAGE).text
    assert ("change_password" in page, "?replace=work#add-caldav" in page) == (False, True)


def test_choosing_after_a_mistyped_account_shows_the_password_form(client, server):
    form = {"add": "caldav", "name": "work", "may_replace": "on"} | server.build_account() | {"password": "typo"}
    Client().post(PAGE, form)
    sync_due()

    page = Client().get(f"{PAGE}?choose=work").text

    assert "Its calendars can be chosen after the next successful sync." in page
    assert ('<details class="password" open>' in page, "Choose “Sync now”" in page) == (True, False)
    change_password(PASSWORD)
    sync_due()
    assert busy(client) == busy_in("own", "team")


@pytest.mark.parametrize(("url", "is_kept"), [("https://DAV.example.org:8443/", True), ("https://example.org", False)])
def test_selection_is_kept_only_for_the_same_host(client, url, is_kept):
    login, selection = {"username": USERNAME, "password": PASSWORD}, ["https://dav.example.org/ann/team/"]
    put(client, WORK, {"kind": "caldav", "url": "https://dav.example.org", "calendars": selection} | login)

    assert get_selection_to_keep("ann@example.org", "work", {"url": url} | login) == (selection if is_kept else [])
