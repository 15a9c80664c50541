"""CalDAV accounts on real servers, and on a scripted one."""

import time
from collections.abc import Iterator
from datetime import UTC, datetime
from ipaddress import ip_network
from typing import Any

import pytest

from tests.support.api.stub_server import Behavior, StubServer, close_connection, closed_port, in_sequence, respond_with
from tests.support.calendars.caldav_servers import PASSWORD, USERNAME, CalDAVServer, Cyrus, Radicale, SabreDAV, Xandikos
from tests.support.calendars.calendar_providers import calendar, multistatus, response
from tests.support.calendars.calendar_reader import Account, fetch_caldav
from user_service.contrib.calendars import sync
from user_service.contrib.calendars.sandbox.clients import caldav, http
from user_service.contrib.calendars.sandbox.clients.http import INVALID_URL, NOT_PUBLIC
from user_service.contrib.calendars.sandbox.exceptions import RetryableSyncError, UserActionRequired

pytestmark = pytest.mark.long

# Only a server that expands the rule matches this event in 2027.
SERIES = "BEGIN:VEVENT\nDTSTART:20200101T090000Z\nDTEND:20200101T100000Z\nRRULE:FREQ=DAILY\nEND:VEVENT"
START, END = (int(datetime(2027, month, 1, tzinfo=UTC).timestamp()) // 60 for month in (3, 5))
MORNING = ("DTSTART:20270302T090000Z", "DTEND:20270302T100000Z")
EVENING = ("DTSTART:20270302T180000Z", "DTEND:20270302T190000Z")


@pytest.fixture(
    scope="module",
    params=[
        Radicale,
        Xandikos,
        pytest.param(Cyrus, marks=pytest.mark.extended),
        pytest.param(SabreDAV, marks=pytest.mark.extended),
    ],
)
def running_server(request: pytest.FixtureRequest) -> Iterator[CalDAVServer]:
    with request.param() as started:
        yield started


@pytest.fixture
def server(running_server: CalDAVServer) -> Iterator[CalDAVServer]:
    """A server with an empty calendar `work`."""
    running_server.add_calendar("work")
    yield running_server
    running_server.delete_calendar("work")


@pytest.fixture(autouse=True)
def _private_networks(settings: Any) -> None:
    settings.CALENDAR_PRIVATE_NETWORKS = [ip_network("127.0.0.1/32")]


def fetch(
    url: str,
    state: dict[str, Any] | None = None,
    password: str = PASSWORD,
    start: int = START,
    end: int = END,
    **extra: Any,
) -> Account:
    return fetch_caldav(url, USERNAME, password, state=state, start=start, end=end, **extra)


def fetched_events(account: Account) -> list[bytes]:
    """Return the events of all calendars that have changed."""
    return [vevent for vevents in account.vevents.values() for vevent in vevents]


def fetched_text(account: Account) -> str:
    return b"".join(fetched_events(account)).decode()


def is_unchanged(account: Account) -> bool:
    """Return whether no calendar has changed."""
    return not account.vevents and not account.errors


def test_only_changes_are_synced_again(server: CalDAVServer) -> None:
    server.put("work", "1", *MORNING)
    first = fetch(server.url)
    unchanged = fetch(server.url, first.state)
    server.put("work", "2", *EVENING)
    second = fetch(server.url, unchanged.state)
    server.put("work", "1", *EVENING)
    third = fetch(server.url, second.state)
    server.delete("work", "1")
    server.delete("work", "2")
    last = fetch(server.url, third.state)

    assert "20270302T090000Z" in fetched_text(first)
    assert "20270302T180000Z" not in fetched_text(first)
    assert is_unchanged(unchanged)
    assert unchanged.state == first.state
    assert "20270302T090000Z" in fetched_text(second)
    assert "20270302T180000Z" in fetched_text(second)
    assert "20270302T090000Z" not in fetched_text(third)
    assert "20270302T180000Z" in fetched_text(third)
    assert "20270302T" not in fetched_text(last)
    assert is_unchanged(fetch(server.url, last.state))


def test_new_window_is_synced_again(server: CalDAVServer) -> None:
    server.put("work", "1", *MORNING)
    state = fetch(server.url).state

    assert is_unchanged(fetch(server.url, state, start=START + 60, end=END - 60))
    moved = fetch(server.url, state, start=START + 3 * 1440, end=END + 3 * 1440)
    assert "20270302T090000Z" not in fetched_text(moved)
    assert is_unchanged(fetch(server.url, moved.state, start=START + 3 * 1440, end=END + 3 * 1440))


@pytest.mark.parametrize("path", ["", "/", "/ann/", "/ann", "/nowhere/at/all", "/.well-known/caldav", "/#here"])
def test_account_is_found_from_several_addresses(server: CalDAVServer, path: str) -> None:
    server.put("work", "1", *MORNING)

    assert "20270302T090000Z" in fetched_text(fetch(server.url + path))


def test_address_of_one_calendar_reads_that_calendar(server: CalDAVServer) -> None:
    server.add_calendar("home")
    server.put("work", "1", *MORNING)
    server.put("home", "1", *EVENING)
    named = fetch(f"{server.url}{server.home}work/")
    unchanged = fetch(f"{server.url}{server.home}work/", named.state)
    other = fetch(f"{server.url}{server.home}home/", named.state)
    server.delete_calendar("home")

    assert "20270302T090000Z" in fetched_text(named)
    assert "20270302T180000Z" not in fetched_text(named)
    assert is_unchanged(unchanged)
    assert "20270302T180000Z" in fetched_text(other)


@pytest.mark.parametrize("forged", [{}, {"account": 1}, {"seen": {}}])
def test_invalid_state_is_ignored(server: CalDAVServer, forged: dict[str, Any]) -> None:
    server.put("work", "1", *MORNING)
    state = fetch(server.url).state

    again = fetch(server.url, state | forged if forged else {})

    assert again.state == state
    assert "20270302T090000Z" in fetched_text(again)


@pytest.mark.parametrize("is_calendar", [False, True])
def test_moved_calendars_are_found_again(server: CalDAVServer, is_calendar: bool) -> None:
    url = f"{server.url}{server.home}work/" if is_calendar else server.url
    known = fetch(url).state

    assert fetch(url, known | {"urls": [f"{server.url}{server.home}gone/"]}).state == known


def test_single_calendar_is_not_replaced_by_the_home(server: CalDAVServer) -> None:
    url = f"{server.url}{server.home}single/"
    server.add_calendar("single")
    known = fetch(url).state
    server.delete_calendar("single")

    with pytest.raises(RetryableSyncError, match="has nothing at this address"):
        fetch(url, known)


def test_wrong_password_is_rejected() -> None:
    with Radicale() as radicale:
        radicale.add_calendar("work")
        for known in (fetch(radicale.url).state, {}):
            with pytest.raises(UserActionRequired) as exc_info:
                fetch(radicale.url, known, "wrong")
            assert str(exc_info.value) == "127.0.0.1 does not accept this username and password."


def test_radicale_finds_old_series_with_one_query_and_mends_an_unfinished_calendar() -> None:
    """Radicale parses every past event for a query without a time range."""
    long_ago = ("DTSTART:20200107T090000Z", "DURATION:PT1H")
    with Radicale() as radicale, StubServer() as proxy:
        proxy.behave = radicale.forward_from(proxy)
        radicale.add_calendar("work")
        radicale.put("work", "past", *long_ago)
        radicale.put("work", "rule", *long_ago, "RRULE:FREQ=WEEKLY")
        radicale.put("work", "dates", *long_ago, "RDATE:20270302T090000Z")
        url = proxy.url + radicale.home
        state = fetch(url).state
        proxy.received.clear()

        mended = fetch(url, state | {"seen": {path: f"{version}?" for path, version in state["seen"].items()}})

        assert (len(fetched_events(mended)), mended.errors, mended.state) == (2, {}, state)
        assert is_unchanged(fetch(url, mended.state))
        assert [request.line.split()[0] for request in proxy.received] == ["PROPFIND", "REPORT", "PROPFIND"]


def principal(href: str = "/ann/") -> Behavior:
    return multistatus(response("/", f"<current-user-principal><href>{href}</href></current-user-principal>"))


def home(href: str = "/dav/") -> Behavior:
    return multistatus(response("/ann/", f"<C:calendar-home-set><href>{href}</href></C:calendar-home-set>"))


def collection(href: str, extra: str = "", **options: str) -> str:
    return response(href, calendar(extra, **options))


def respond_with_events(*events: str) -> Behavior:
    data = [f"<C:calendar-data>{event}</C:calendar-data>" for event in events]
    return multistatus(*(response(f"/dav/{number}.ics", item) for number, item in enumerate(data)))


class Hostile(StubServer):
    """Responds by method and path according to `routes`, and otherwise with 404. It starts with one calendar."""

    def __init__(self) -> None:
        super().__init__()
        self.behave = self._behave
        self.routes: dict[str, Behavior] = {
            "PROPFIND /.well-known/caldav": respond_with(b"", "404 Not Found"),
            "PROPFIND /": principal(),
            "PROPFIND /ann/": home(),
            "PROPFIND /dav/": multistatus(response("/dav/", ""), collection("/dav/team/")),
            "REPORT /dav/team/": respond_with_events("BEGIN:VCALENDAR 1", "BEGIN:VCALENDAR 2"),
        }

    def _behave(self, connection: Any) -> None:
        respond = self.routes.get(self.requested[-1], respond_with(b"", "404 Not Found"))
        respond(connection)

    @property
    def requested(self) -> list[str]:
        """Methods and paths of all requests."""
        return [received.line.removesuffix(" HTTP/1.1") for received in self.received]


@pytest.fixture
def hostile() -> Iterator[Hostile]:
    with Hostile() as started:
        yield started


@pytest.fixture
def other() -> Iterator[Hostile]:
    with Hostile() as started:
        yield started


def test_unchanged_account_costs_one_request(hostile: Hostile) -> None:
    first = fetch(hostile.url)
    hostile.received.clear()

    assert is_unchanged(fetch(hostile.url, first.state))
    assert hostile.requested == ["PROPFIND /dav/"]
    assert fetched_events(first) == [b"BEGIN:VCALENDAR 1", b"BEGIN:VCALENDAR 2"]


def test_state_of_another_account_is_ignored(hostile: Hostile, other: Hostile) -> None:
    state = fetch(hostile.url).state
    hostile.received.clear()

    assert fetched_events(fetch(other.url, state))
    assert not hostile.received


def test_calendar_without_a_version_is_always_synced(hostile: Hostile) -> None:
    hostile.routes["PROPFIND /dav/"] = multistatus(collection("/dav/team/", version=""))

    assert fetched_events(fetch(hostile.url, fetch(hostile.url).state))


@pytest.mark.parametrize("version", ["{}", "EGw-{}-wGE"])
def test_second_change_within_a_second_is_synced(hostile: Hostile, version: str) -> None:
    """SOGo and EGroupware use the second of the last change as the version."""

    def change(seconds_ago: int) -> None:
        changed_at = version.format(int(time.time()) - seconds_ago)
        hostile.routes["PROPFIND /dav/"] = multistatus(collection("/dav/team/", version=changed_at))

    change(0)
    first = fetch(hostile.url)
    hostile.routes["REPORT /dav/team/"] = respond_with_events(SERIES)
    second = fetch(hostile.url, first.state)
    assert fetched_events(second) == [SERIES.encode()]
    change(3600)
    third = fetch(hostile.url, second.state)
    assert fetched_events(third) == [SERIES.encode()]
    assert is_unchanged(fetch(hostile.url, third.state))


def test_tasks_contacts_and_transparent_calendars_are_not_synced(hostile: Hostile, other: Hostile) -> None:
    only = "<C:supported-calendar-component-set>{}</C:supported-calendar-component-set>"
    tasks, both = (
        only.format("".join(f'<C:comp name="{name}"/>' for name in names))
        for names in (("VTODO",), ("VTODO", "VEVENT"))
    )
    hostile.routes["PROPFIND /dav/"] = multistatus(
        response("/dav/contacts/", "<resourcetype><collection/></resourcetype>"),
        collection("/dav/tasks/", tasks),
        collection("/dav/holidays/", "<C:schedule-calendar-transp><C:transparent/></C:schedule-calendar-transp>"),
        collection(f"{other.url}/elsewhere/"),
        collection("/dav/team/", both + "<C:schedule-calendar-transp><C:opaque/></C:schedule-calendar-transp>"),
    )

    assert len(fetched_events(fetch(hostile.url))) == 2
    assert {asked for asked in hostile.requested if asked.startswith("REPORT")} == {"REPORT /dav/team/"}
    assert not other.received


def test_account_without_calendars_fails(hostile: Hostile) -> None:
    hostile.routes["PROPFIND /dav/"] = multistatus(response("/dav/", ""))

    with pytest.raises(RetryableSyncError, match=r"^127\.0\.0\.1 shows no calendars of this user\.$"):
        fetch(hostile.url)


def test_server_without_caldav_fails(hostile: Hostile) -> None:
    for path in ("/", "/calendars"):
        hostile.routes[f"PROPFIND {path}"] = respond_with(b"<html>", "405 Method Not Allowed", "text/html")

    with pytest.raises(RetryableSyncError, match="shows no calendars of this user"):
        fetch(f"{hostile.url}/calendars")
    assert hostile.requested == ["PROPFIND /calendars", "PROPFIND /.well-known/caldav", "PROPFIND /"]


def test_account_with_too_many_calendars_is_rejected(hostile: Hostile) -> None:
    hostile.routes["PROPFIND /dav/"] = multistatus(*(collection(f"/dav/{number}/") for number in range(51)))

    with pytest.raises(UserActionRequired, match="It has more than 50 calendars"):
        fetch(hostile.url)


def test_calendar_that_timed_out_gets_a_sync_of_its_own(hostile: Hostile, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(caldav, "DEADLINE_SECONDS", 2)
    hostile.routes["PROPFIND /dav/"] = multistatus(*(collection(f"/dav/{name}/") for name in "abc"))
    hostile.routes |= {
        "REPORT /dav/a/": respond_with_events(SERIES),
        "REPORT /dav/b/": hostile.hang,
        "REPORT /dav/c/": respond_with_events(SERIES),
    }

    def sync_account(state: dict[str, Any]) -> tuple[dict[str, Any], list[str]]:
        result = fetch_in_process(hostile.url, state)
        assert {reason for _, reason, _ in result["errors"].values()} <= {"127.0.0.1 does not answer in time."}
        return result["state"], [url[-2] for url in result["errors"]]

    first, missing = sync_account({})
    assert missing == ["b", "c", "a"], "no time is left for the RDATE query of a"
    second, missing = sync_account(first)
    assert missing == ["b", "c"], "a is finished first"
    hostile.received.clear()
    third, missing = sync_account(second)
    assert (hostile.requested, missing) == (["PROPFIND /dav/", "REPORT /dav/b/"], ["b", "c"])
    fourth, missing = sync_account(third)
    assert missing == ["b"]
    hostile.received.clear()
    sync_account(fourth)
    assert hostile.requested == ["PROPFIND /dav/", "REPORT /dav/b/"]


def respond_by_body(hostile: Hostile, **behaviors: Behavior) -> Behavior:
    """Respond with the first behavior whose name, with dashes, occurs in the request."""

    def behave(connection: Any) -> None:
        body = hostile.received[-1].body.decode()
        next((item for name, item in behaviors.items() if name.replace("_", "-") in body), multistatus())(connection)

    return behave


ETAG = response("/dav/team/0.ics", "<getetag>1</getetag>")


def test_events_are_listed_if_queries_find_nothing(hostile: Hostile) -> None:
    """As some releases of Stalwart do."""
    hostile.routes["PROPFIND /dav/team/"] = multistatus(response("/dav/team/", "<getetag>1</getetag>"), ETAG)
    hostile.routes["REPORT /dav/team/"] = respond_by_body(hostile, calendar_multiget=respond_with_events(SERIES))

    assert fetched_events(fetch(hostile.url)) == [SERIES.encode()]


def test_events_are_fetched_if_queries_return_only_their_urls(hostile: Hostile) -> None:
    multiget = multistatus(response("/dav/team/0.ics", f"<C:calendar-data>{SERIES}</C:calendar-data>"))
    hostile.routes["REPORT /dav/team/"] = respond_by_body(
        hostile, calendar_multiget=multiget, calendar_query=multistatus(ETAG)
    )

    assert fetched_events(fetch(hostile.url)) == [SERIES.encode()]


def test_archive_is_not_fetched(hostile: Hostile) -> None:
    hostile.routes["PROPFIND /dav/team/"] = multistatus(ETAG)
    hostile.routes["REPORT /dav/team/"] = respond_by_body(
        hostile, time_range=multistatus(), prop_filter=multistatus(), calendar_query=multistatus(ETAG)
    )

    assert fetched_events(fetch(hostile.url)) == []
    assert b"multiget" not in b"".join(received.body for received in hostile.received)


def test_failed_query_for_missed_series_is_an_error_unless_the_server_lacks_it(hostile: Hostile) -> None:
    for event in ("BEGIN:VCALENDAR", SERIES):
        for error_status, errors in (("503 Oops", 1), ("200 OK", 1), ("403 Forbidden", 0), ("500 Oops", 0)):
            hostile.routes["REPORT /dav/team/"] = respond_by_body(
                hostile, prop_filter=respond_with(b"", error_status), calendar_query=respond_with_events(event)
            )

            account = fetch(hostile.url)

            assert (len(fetched_events(account)), len(account.errors)) == (1, errors)


def test_empty_calendar_has_no_error_if_its_server_does_not_list_events(hostile: Hostile) -> None:
    hostile.routes["REPORT /dav/team/"] = multistatus()
    hostile.routes["PROPFIND /dav/team/"] = respond_with(b"", "405 Method Not Allowed")

    account = fetch(hostile.url)

    assert (fetched_events(account), account.errors) == ([], {})


def fetch_in_process(url, state):
    credentials, days = http.Credentials(USERNAME, PASSWORD), range(START // 1440, END // 1440)
    result, _ = caldav.fetch_account(sync.get_network_policy(), url, credentials, state, days)
    return result


def respond_after(hostile, seconds, behavior):
    def behave(connection):
        hostile.over.wait(seconds)
        behavior(connection)

    return behave


def get_letters(urls):
    return "".join(sorted(url[-2] for url in urls))


def test_hanging_rdate_queries_leave_time_for_the_events_of_all_changed_calendars(hostile, monkeypatch):
    monkeypatch.setattr(caldav, "DEADLINE_SECONDS", 2)
    hostile.routes["PROPFIND /dav/"] = multistatus(*(collection(f"/dav/{name}/") for name in "abc"))
    events = respond_after(hostile, 0.2, respond_with_events(SERIES))
    hostile.routes |= {
        f"REPORT /dav/{name}/": respond_by_body(hostile, RDATE=hostile.hang, time_range=events) for name in "abc"
    }

    first = fetch_in_process(hostile.url, {})
    second = fetch_in_process(hostile.url, first["state"])
    hostile.routes["PROPFIND /dav/"] = multistatus(*(collection(f"/dav/{name}/", version="2") for name in "abc"))
    changed = fetch_in_process(hostile.url, second["state"])

    assert [get_letters(result["event_counts"]) for result in (first, changed)] == ["abc", "abc"]
    assert [get_letters(result["errors"]) for result in (first, second, changed)] == ["abc"] * 3
    hostile.routes |= {f"REPORT /dav/{name}/": respond_with_events(SERIES) for name in "abc"}
    mended = fetch_in_process(hostile.url, changed["state"])
    assert (get_letters(mended["event_counts"]), mended["errors"]) == ("abc", {})


@pytest.mark.extended
def test_unfinished_calendars_get_their_events_first_once_an_rdate_query_hangs(hostile, monkeypatch):
    monkeypatch.setattr(caldav, "READ_TIMEOUT_SECONDS", 2)
    monkeypatch.setattr(caldav, "DEADLINE_SECONDS", 3.9)
    hostile.routes["PROPFIND /dav/"] = multistatus(*(collection(f"/dav/{name}/") for name in "abc"))
    hanging = respond_by_body(hostile, RDATE=hostile.hang, time_range=respond_with_events(SERIES))
    hostile.routes |= {f"REPORT /dav/{name}/": hanging for name in "abc"}
    first = fetch_in_process(hostile.url, {})

    second = fetch_in_process(hostile.url, first["state"])

    assert get_letters(second["event_counts"]) == "abc"


@pytest.mark.extended
def test_account_on_a_server_that_is_always_slow_is_complete_after_several_syncs(hostile, monkeypatch):
    """A sync has time for the events of all calendars, or for one calendar with its missed series."""
    monkeypatch.setattr(caldav, "DEADLINE_SECONDS", 4)
    hostile.routes["PROPFIND /dav/"] = multistatus(*(collection(f"/dav/{name}/") for name in "abc"))
    for name in "abc":
        missed = multistatus(response(f"/dav/{name}/missed.ics", f"<C:calendar-data>{SERIES}</C:calendar-data>"))
        hostile.routes[f"REPORT /dav/{name}/"] = respond_by_body(
            hostile,
            time_range=respond_after(hostile, 0.7, respond_with_events(SERIES)),
            RDATE=respond_after(hostile, 2.2, missed),
            calendar_multiget=missed,
        )
    result = fetch_in_process(hostile.url, {})
    counts = result["event_counts"]
    assert (list(counts.values()), get_letters(result["errors"])) == ([1, 1, 1], "abc")

    for _ in range(4):
        result = fetch_in_process(hostile.url, result["state"])
        counts |= result["event_counts"]

    assert (list(counts.values()), result["errors"]) == ([2, 2, 2], {})


@pytest.mark.extended
def test_slow_calendars_without_a_version_take_turns(hostile, monkeypatch):
    monkeypatch.setattr(caldav, "DEADLINE_SECONDS", 2)
    hostile.routes["PROPFIND /dav/"] = multistatus(*(collection(f"/dav/{name}/", version="") for name in "abc"))
    events = respond_after(hostile, 1.05, respond_with_events(SERIES))
    hostile.routes |= {f"REPORT /dav/{name}/": respond_by_body(hostile, time_range=events) for name in "abc"}
    state, fetched = {}, ""

    for _ in range(5):
        result = fetch_in_process(hostile.url, state)
        state, fetched = result["state"], fetched + get_letters(result["event_counts"])

    assert fetched == "aabca"  # the second sync finishes the first calendar


@pytest.mark.extended
def test_slow_calendars_that_change_all_the_time_take_turns(hostile, monkeypatch):
    monkeypatch.setattr(caldav, "DEADLINE_SECONDS", 2)
    events = respond_after(hostile, 1.05, respond_with_events(SERIES))
    hostile.routes |= {f"REPORT /dav/{name}/": respond_by_body(hostile, time_range=events) for name in "ab"}
    state, fetched = {}, ""

    for version in "123":
        listed = (collection(f"/dav/{name}/", version=version) for name in "ab")
        hostile.routes["PROPFIND /dav/"] = multistatus(*listed)
        result = fetch_in_process(hostile.url, state)
        state, fetched = result["state"], fetched + get_letters(result["event_counts"])

    assert fetched == "aab"


@pytest.mark.parametrize(
    ("rdate_query", "expected"),
    [(multistatus(), ["b", "", ""]), (respond_with(b"", "503 Oops"), ["ab", "ab", "ab"])],
    ids=["working", "outage"],
)
def test_large_calendars_take_turns(hostile, monkeypatch, rdate_query, expected):
    monkeypatch.setattr(caldav, "MAX_ACCOUNT_BYTES", 100_000)
    hostile.routes["PROPFIND /dav/"] = multistatus(*(collection(f"/dav/{name}/") for name in "ab"))
    large = respond_with_events(SERIES.replace("END:VEVENT", f"SUMMARY:{'x' * 60_000}\nEND:VEVENT"))
    report = respond_by_body(hostile, time_range=large, RDATE=rdate_query)
    hostile.routes |= {f"REPORT /dav/{name}/": report for name in "ab"}
    state, missing = {}, []

    for _ in range(3):
        result = fetch_in_process(hostile.url, state)
        state = result["state"]
        missing.append(get_letters(result["errors"]))

    assert missing == expected


@pytest.mark.parametrize("failure", [close_connection, respond_with(b"", "503 Oops")], ids=["drop", "outage"])
def test_calendar_is_fetched_again_after_its_rrule_query_has_failed(hostile, failure):
    events = respond_with_events("BEGIN:VCALENDAR")
    hostile.routes["REPORT /dav/team/"] = respond_by_body(hostile, RRULE=failure, time_range=events)
    first = fetch_in_process(hostile.url, {})
    hostile.routes["REPORT /dav/team/"] = respond_by_body(hostile, time_range=events)

    second = fetch_in_process(hostile.url, first["state"])

    assert [(len(result["event_counts"]), len(result["errors"])) for result in (first, second)] == [(1, 1), (1, 0)]


def test_dropped_requests_are_repeated_once(hostile: Hostile) -> None:
    """SOGo drops connections. A failed query for missed series would leave the calendar missing until the next sync."""
    hostile.routes["PROPFIND /dav/"] = in_sequence(close_connection, hostile.routes["PROPFIND /dav/"])
    hostile.routes["REPORT /dav/team/"] = respond_by_body(
        hostile,
        prop_filter=in_sequence(close_connection, multistatus(), close_connection, multistatus()),
        calendar_query=in_sequence(close_connection, respond_with_events("BEGIN:VCALENDAR")),
    )

    assert fetched_events(fetch(hostile.url)) == [b"BEGIN:VCALENDAR"]
    hostile.routes["PROPFIND /dav/"] = close_connection
    hostile.received.clear()
    with pytest.raises(RetryableSyncError, match="cannot be reached"):
        fetch(f"{hostile.url}/dav/")
    assert hostile.requested == ["PROPFIND /dav/"] * 2


def respond_with_owner(home: str, owner: str) -> Behavior:
    listed = response(home, f"<resourcetype><collection/></resourcetype><owner><href>{owner}</href></owner>")
    return multistatus(listed, collection(f"{home}work/"))


@pytest.mark.quick
def test_shared_calendars_are_synced_only_if_selected(hostile: Hostile) -> None:
    """Stalwart and RustiCal also list other users' calendar homes, possibly first."""
    homes = "".join(f"<href>/dav/{name}/</href>" for name in ("bob", "ann", "more"))
    hostile.routes["PROPFIND /ann/"] = multistatus(
        response("/ann/", f"<C:calendar-home-set>{homes}</C:calendar-home-set>")
    )
    for name, owner in (("bob", "/bob/"), ("ann", "/ann"), ("more", "/ann/")):
        hostile.routes[f"PROPFIND /dav/{name}/"] = respond_with_owner(f"/dav/{name}/", owner)
        hostile.routes[f"REPORT /dav/{name}/work/"] = respond_with_events(SERIES)
    first = fetch(hostile.url)

    assert [url.removeprefix(hostile.url) for url in first.names] == ["/dav/ann/work/", "/dav/more/work/"]
    chosen = fetch(hostile.url, first.state, selected_urls=[f"{hostile.url}/dav/bob/work/"])
    assert [url.removeprefix(hostile.url) for url in chosen.names] == ["/dav/bob/work/"]
    hostile.routes["PROPFIND /dav/bob/"] = respond_with(b"", "500 Oops")
    assert is_unchanged(fetch(hostile.url, first.state))
    with pytest.raises(RetryableSyncError, match="answered with status 500"):
        fetch(hostile.url, chosen.state, selected_urls=[f"{hostile.url}/dav/bob/work/"])


def test_own_home_that_is_forbidden_fails_beside_a_selected_shared_calendar(hostile: Hostile) -> None:
    homes = "<C:calendar-home-set><href>/dav/ann/</href><href>/dav/bob/</href></C:calendar-home-set>"
    hostile.routes["PROPFIND /ann/"] = multistatus(response("/ann/", homes))
    for name in ("ann", "bob"):
        hostile.routes[f"PROPFIND /dav/{name}/"] = respond_with_owner(f"/dav/{name}/", f"/{name}/")
        hostile.routes[f"REPORT /dav/{name}/work/"] = respond_with_events(SERIES)
    selected_urls = [f"{hostile.url}/dav/{name}/work/" for name in ("ann", "bob")]
    state = fetch(hostile.url, selected_urls=selected_urls).state
    hostile.routes["PROPFIND /dav/ann/"] = respond_with(b"", "403 Forbidden")

    with pytest.raises(RetryableSyncError, match="denies access"):
        fetch(hostile.url, state, selected_urls=selected_urls)
    assert is_unchanged(fetch(hostile.url, state, selected_urls=selected_urls[1:]))


def test_forbidden_home_of_unknown_owner_does_not_fail_the_other_one(hostile: Hostile) -> None:
    homes = "<C:calendar-home-set><href>/dav/bob/</href><href>/dav/ann/</href></C:calendar-home-set>"
    hostile.routes["PROPFIND /ann/"] = multistatus(response("/ann/", homes))
    hostile.routes["PROPFIND /dav/bob/"] = respond_with(b"", "403 Forbidden")
    hostile.routes["PROPFIND /dav/ann/"] = respond_with_owner("/dav/ann/", "/ann/")
    hostile.routes["REPORT /dav/ann/work/"] = respond_with_events(SERIES)
    selected_urls = [f"{hostile.url}/dav/{name}/work/" for name in ("ann", "bob")]

    assert fetched_events(fetch(hostile.url, selected_urls=selected_urls)) == [SERIES.encode()]


def test_single_calendar_that_is_gone_is_searched_only_at_its_own_url(hostile: Hostile) -> None:
    url = f"{hostile.url}/dav/team/"
    hostile.routes["PROPFIND /dav/team/"] = multistatus(collection("/dav/team/"))
    state = fetch(url).state
    hostile.routes["PROPFIND /dav/team/"] = respond_with(b"", "404 Not Found")
    hostile.routes["PROPFIND /.well-known/caldav"] = respond_with(b"", "401 Unauthorized")

    with pytest.raises(RetryableSyncError, match="has nothing at this address"):
        fetch(url, state)


def test_address_that_lists_the_calendars_itself_is_enough(hostile: Hostile) -> None:
    """GMX and Kerio report no principal."""
    hostile.routes = {
        "PROPFIND /dav/": hostile.routes["PROPFIND /dav/"],
        "REPORT /dav/team/": respond_with_events(SERIES),
    }

    first = fetch(f"{hostile.url}/dav/")
    assert fetched_events(first) == [SERIES.encode()]
    hostile.received.clear()
    assert is_unchanged(fetch(f"{hostile.url}/dav/", first.state))
    assert hostile.requested == ["PROPFIND /dav/"]


FREE_BUSY = b"BEGIN:VCALENDAR\r\nBEGIN:VFREEBUSY\r\nEND:VFREEBUSY\r\nEND:VCALENDAR\r\n"


def test_free_busy_is_fetched_if_events_are_not_shared(hostile: Hostile) -> None:
    hostile.routes["PROPFIND /dav/"] = multistatus(collection("/dav/team/", reports="<C:free-busy-query/>"))
    hostile.routes["REPORT /dav/team/"] = respond_with(FREE_BUSY, "200 OK", "text/calendar")

    assert fetched_events(fetch(hostile.url)) == [FREE_BUSY]


@pytest.mark.parametrize(
    "part",
    [
        multistatus(response("/dav/1.ics", "")),
        multistatus(response("/dav/1.ics", "<C:calendar-data/>")),
        multistatus("<response><href>/dav/team/</href><status>HTTP/1.1 507 Insufficient Storage</status></response>"),
    ],
    ids=["no data", "empty", "too many"],
)
def test_incomplete_response_fails(hostile: Hostile, part: Behavior) -> None:
    hostile.routes["REPORT /dav/team/"] = part

    with pytest.raises(RetryableSyncError, match="returned only a part of a calendar"):
        fetch(hostile.url)


LAUGHS = "<!DOCTYPE a [<!ENTITY a0 'ha'>{}]>".format(
    "".join(f"<!ENTITY a{number + 1} '{f'&a{number};' * 10}'>" for number in range(9))
)
FILE = "<!DOCTYPE a [<!ENTITY f SYSTEM 'file:///etc/hostname'>]>"


@pytest.mark.parametrize(
    "content",
    [
        f"{LAUGHS}<multistatus xmlns='DAV:'>&a9;</multistatus>".encode(),
        f"<?xml version='1.0' encoding='utf-16'?>{LAUGHS}<multistatus xmlns='DAV:'>&a9;</multistatus>".encode("utf-16"),
        f"{FILE}<multistatus xmlns='DAV:'>&f;</multistatus>".encode(),
        b"<!DOCTYPE multistatus SYSTEM 'multistatus.dtd'><multistatus xmlns='DAV:'/>",
        b"<multistatus xmlns='DAV:'>" + b"<a/>" * 300_000 + b"</multistatus>",
        b"<a>" * 300_000,
        b"<multistatus xmlns='DAV:'><response>",
        b"<?xml version='1.0' encoding='klingon'?><multistatus xmlns='DAV:'/>",
        b"<html/>",
        b"",
        b"\x00\xff" * 1000,
    ],
    ids=[
        "billion laughs",
        "billion laughs in UTF-16",
        "file",
        "document type",
        "elements",
        "depth",
        "no end",
        "encoding",
        "html",
        "nothing",
        "binary",
    ],
)
def test_invalid_response_fails(hostile: Hostile, content: bytes) -> None:
    hostile.routes["PROPFIND /dav/"] = respond_with(content, "207 Multi-Status", "application/xml")

    with pytest.raises(RetryableSyncError) as exc_info:
        fetch(hostile.url)
    assert str(exc_info.value) == "127.0.0.1 did not answer as a CalDAV server does."


@pytest.mark.parametrize("href", ["file:///etc/passwd", "http://[::1/", "gopher://calendar.example.org/"])
def test_invalid_reference_is_rejected(hostile: Hostile, href: str) -> None:
    hostile.routes["PROPFIND /ann/"] = home(href)

    with pytest.raises(UserActionRequired) as exc_info:
        fetch(hostile.url)
    assert str(exc_info.value) == INVALID_URL


def test_private_address_in_a_response_gets_no_request(hostile: Hostile) -> None:
    with StubServer("127.0.0.2") as private:
        hostile.routes["PROPFIND /ann/"] = home(private.url)

        with pytest.raises(UserActionRequired) as exc_info:
            fetch(hostile.url)
        assert str(exc_info.value) == NOT_PUBLIC
        assert not private.received


def test_server_error_fails(hostile: Hostile) -> None:
    for asked in reversed(list(hostile.routes)):
        hostile.routes[asked] = respond_with(b"", "503 Service Unavailable")
        with pytest.raises(RetryableSyncError, match=r"^127\.0\.0\.1 answered with status 503\.$"):
            fetch(hostile.url)


def test_size_limit_covers_all_responses(hostile: Hostile) -> None:
    hostile.routes["PROPFIND /dav/"] = multistatus(*(collection(f"/dav/{number}/") for number in range(3)))
    for number in range(3):
        hostile.routes[f"REPORT /dav/{number}/"] = respond_by_body(
            hostile, time_range=respond_with_events("x" * (4 << 20))
        )

    account = fetch(hostile.url)
    assert len(account.vevents) == 2
    reasons = [reason for _, reason, _ in account.errors.values()]
    assert reasons == ["It is larger than 10 MiB. Choose other calendars."]


@pytest.mark.extended
@pytest.mark.parametrize("mebibytes", [9, 11], ids=["invalid", "oversized"])
def test_discarded_responses_leave_bytes_and_memory_for_the_last_calendar(hostile, mebibytes):
    names = [*map(str, range(caldav.MAX_SELECTED_CALENDARS - 1)), "team"]
    hostile.routes["PROPFIND /dav/"] = multistatus(*(collection(f"/dav/{name}/") for name in names))
    large = respond_with(b">" * (mebibytes << 20))
    hostile.routes |= {f"REPORT /dav/{name}/": large for name in names[:-1]}

    account = fetch(hostile.url)

    assert (len(fetched_events(account)), len(account.errors)) == (2, len(names) - 1)


def test_trickling_server_times_out(hostile: Hostile, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(caldav, "CALDAV_TIMEOUT_SECONDS", 0.5)
    hostile.routes["PROPFIND /dav/"] = hostile.drip(b"HTTP/1.1 207 Multi-Status\r\nX: ")

    with pytest.raises(RetryableSyncError, match=r"It took longer than 0\.5 s\."):
        fetch(hostile.url)


def passwords(stub_server: StubServer) -> list[bool]:
    """Return for each request whether it had a password."""
    return ["Authorization" in received.headers for received in stub_server.received]


def test_password_goes_to_the_host_that_the_server_names(hostile: Hostile, other: Hostile) -> None:
    hostile.routes["PROPFIND /ann/"] = home(f"{other.url}/dav/")

    state = fetch(hostile.url).state
    assert set(passwords(hostile) + passwords(other)) == {True}
    hostile.received.clear()
    other.received.clear()
    assert is_unchanged(fetch(hostile.url, state))
    assert (passwords(hostile), passwords(other)) == ([], [True])


def redirect_to(url):
    return respond_with(b"", "301 Moved", "text/plain", f"Location: {url}")


def test_password_does_not_follow_a_redirect(hostile: Hostile, other: Hostile) -> None:
    hostile.routes["PROPFIND /.well-known/caldav"] = redirect_to(f"{other.url}/")
    other.routes["PROPFIND /ann/"] = home(f"{other.url}/dav/")

    assert is_unchanged(fetch(hostile.url, fetch(hostile.url).state))
    assert passwords(other)
    assert not any(passwords(other))


def test_password_is_not_sent_to_hosts_named_after_a_redirect(hostile: Hostile, other: Hostile) -> None:
    hostile.routes["PROPFIND /.well-known/caldav"] = redirect_to(f"{other.url}/")
    with Hostile() as third:
        other.routes["PROPFIND /ann/"] = home(f"{third.url}/dav/")

        fetch(hostile.url, fetch(hostile.url).state)
        assert passwords(third)
        assert not any(passwords(third))


def list_homes(principal_url, *homes):
    hrefs = "".join(f"<href>{url}</href>" for url in homes)
    return multistatus(response(principal_url, f"<C:calendar-home-set>{hrefs}</C:calendar-home-set>"))


@pytest.mark.parametrize("names_principal", [False, True], ids=["home", "principal"])
def test_host_of_a_redirect_gets_no_password_by_responding_with_a_url_of_her_server(hostile, other, names_principal):
    hostile.behave = redirect_to(f"{other.url}/")
    other.routes["PROPFIND /"] = list_homes(f"{hostile.url}/", f"{other.url}/dav/")
    if names_principal:
        named = f"<current-user-principal><href>{other.url}/ann/</href></current-user-principal>"
        other.routes["PROPFIND /"] = multistatus(response(f"{hostile.url}/", named))

    first = fetch(hostile.url)

    assert len(fetched_events(first)) == 2
    assert is_unchanged(fetch(hostile.url, first.state))
    assert set(passwords(other)) == {False}


def test_host_of_a_redirect_gets_no_password_by_naming_the_owner_of_a_home(hostile, other):
    hostile.routes["PROPFIND /ann/"] = list_homes("/ann/", "/dav/", "/moved/")
    hostile.routes["PROPFIND /moved/"] = redirect_to(f"{other.url}/moved/")
    other.routes["PROPFIND /moved/"] = respond_with_owner("/moved/", f"{other.url}/bob/")

    assert is_unchanged(fetch(hostile.url, fetch(hostile.url).state))
    assert set(passwords(other)) == {False}


def test_host_that_her_server_names_only_as_an_owner_gets_no_password(hostile, other):
    hostile.routes["PROPFIND /ann/"] = list_homes("/ann/", "/bob/", "/moved/")
    hostile.routes["PROPFIND /bob/"] = respond_with_owner("/bob/", f"{other.url}/bob/")
    hostile.routes["PROPFIND /moved/"] = redirect_to(f"{other.url}/moved/")
    other.routes["PROPFIND /moved/"] = respond_with_owner(f"{hostile.url}/moved/", "/ann/")
    hostile.routes["REPORT /moved/work/"] = respond_with_events(SERIES)

    assert fetched_events(fetch(hostile.url)) == [SERIES.encode()]
    assert set(passwords(other)) == {False}


def test_host_of_a_redirect_gets_no_password_by_naming_a_shared_home(hostile, other):
    hostile.routes["PROPFIND /.well-known/caldav"] = redirect_to(f"{other.url}/ann/")
    other.routes["PROPFIND /ann/"] = list_homes("/ann/", f"{hostile.url}/dav/", "/bob/")
    other.routes["PROPFIND /bob/"] = respond_with_owner("/bob/", "/principals/bob/")

    assert is_unchanged(fetch(hostile.url, fetch(hostile.url).state))
    assert set(passwords(other)) == {False}


def test_host_that_her_server_names_in_no_property_gets_no_password(hostile, other):
    hostile.routes["PROPFIND /ann/"] = list_homes(f"{other.url}/ann/", "/dav/")

    assert is_unchanged(fetch(hostile.url, fetch(hostile.url).state))
    assert set(passwords(other)) == {False}


def test_server_behind_a_redirect_may_want_a_login_for_the_optional_queries(hostile, other):
    hostile.behave = redirect_to(f"{other.url}/")
    other.routes["REPORT /dav/team/"] = respond_by_body(
        other, prop_filter=respond_with(b"", "401 Unauthorized"), time_range=respond_with_events(SERIES)
    )

    assert fetched_events(fetch(hostile.url)) == [SERIES.encode()]


def test_home_behind_a_redirect_that_wants_the_password_is_named(hostile, other):
    hostile.behave = redirect_to(f"{other.url}/")
    other.routes["PROPFIND /dav/"] = respond_with(b"", "401 Unauthorized")

    with pytest.raises(UserActionRequired) as exc_info:
        fetch(hostile.url)
    assert str(exc_info.value).endswith(f"Yours is not sent there: enter the address at {other.url} instead.")


def test_single_calendar_behind_a_redirect_is_found_in_every_sync(hostile: Hostile, other: Hostile) -> None:
    hostile.routes = {"PROPFIND /": redirect_to(f"{other.url}/dav/team/")}
    other.routes["PROPFIND /dav/team/"] = multistatus(collection("/dav/team/"))

    assert is_unchanged(fetch(hostile.url, fetch(hostile.url).state))


def as_stored_by_release_1_25(state, **changes):
    return {key: value for key, value in state.items() if key != "is_verified"} | changes


def test_host_of_a_redirect_that_release_1_25_has_stored_gets_no_password(hostile, other):
    hostile.behave = redirect_to(f"{other.url}/")
    stored = as_stored_by_release_1_25(fetch(hostile.url).state, urls=[f"{other.url}/dav/"])

    assert is_unchanged(fetch(hostile.url, stored))
    assert set(passwords(other)) == {False}


def test_location_of_release_1_25_is_discovered_only_once_more(hostile):
    rediscovered = fetch(hostile.url, as_stored_by_release_1_25(fetch(hostile.url).state))
    hostile.received.clear()

    assert is_unchanged(rediscovered)
    assert is_unchanged(fetch(hostile.url, rediscovered.state))
    assert hostile.requested == ["PROPFIND /dav/"]


def test_single_calendar_of_release_1_25_that_is_gone_does_not_fall_back_to_the_home(hostile):
    url = f"{hostile.url}/shared/team/"
    hostile.routes["PROPFIND /shared/team/"] = multistatus(collection("/shared/team/"))
    hostile.routes["REPORT /shared/team/"] = respond_with_events(SERIES)
    stored = as_stored_by_release_1_25(fetch(url).state)
    del hostile.routes["PROPFIND /shared/team/"]

    with pytest.raises(RetryableSyncError, match="shows no calendars"):
        fetch(url, stored)


def test_private_address_is_rejected_without_a_request(hostile: Hostile, settings: Any) -> None:
    settings.CALENDAR_PRIVATE_NETWORKS = []

    with pytest.raises(UserActionRequired) as exc_info:
        fetch(hostile.url)
    assert str(exc_info.value) == NOT_PUBLIC
    assert not hostile.received


def test_unreachable_server_is_retried_later() -> None:
    with closed_port() as url, pytest.raises(RetryableSyncError, match=r"^127\.0\.0\.1 cannot be reached"):
        fetch(url)
