"""change_email and delete_user beside other writes. Nothing that was confirmed may be lost or doubled."""

import json
import multiprocessing
import random
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import Context
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from functools import partial
from itertools import count
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import urlencode

import pytest
from django.core.management import CommandError, call_command

from common.domain.intervals import FOREVER
from common.exceptions import ServiceUnavailable
from tests.support.access.tokens import ANN, BOB, ROOT
from tests.support.meetings.events import ALWAYS, MONDAY
from tests.support.pages.parsing import read_form
from tests.support.store.crashes import Primaries, run_until_write, run_with_pause
from tests.support.system.commands import call, get_audit_lines
from tests.support.system.servers import eventually
from tests.user_service.contrib.with_tokens.lifecycle.team import (
    BOB_NAME,
    CYD,
    ROBERT,
    ROOM,
    Team,
    at,
    browse,
    read_comparable_data,
)
from user_service import signals
from user_service.access.models import ALL_SCOPES
from user_service.contrib.calendars import store as calendar_store
from user_service.contrib.calendars.models import CalendarState
from user_service.contrib.lib import worker
from user_service.contrib.meetings.services.reserved_time import get_reserved_events
from user_service.contrib.meetings.store import LEASE_SECONDS, get_stalled_event_ids
from user_service.contrib.meetings.tasks import sync_stalled_reservations
from user_service.store import locks, users

FIRST_HOUR = datetime(2030, 1, 7, tzinfo=UTC)


class Office:
    """Bob and Ann, who are always free, and an administrator who writes about them."""

    def __init__(self, api_request: Any, create_user: Any, create_token: Any) -> None:
        for email, name in {ANN: "Ann", BOB: BOB_NAME, ROOT: "Root"}.items():
            create_user(email, name=name, availability=ALWAYS)
        self.create_user = create_user
        self.api_request = api_request
        self.root = create_token(ROOT, *ALL_SCOPES)

    def send(self, method: str, path: str, body: Any = None) -> Any:
        return self.api_request(method, path, self.root, body)

    def book(self, name: str, email: str, hour: int, **fields: Any) -> Any:
        start = FIRST_HOUR + timedelta(hours=hour)
        slot = {"start": start.isoformat(), "end": (start + timedelta(hours=1)).isoformat()}
        return self.send("PUT", f"/bookings/{name}", {"title": "Talk", "attendees": [ANN, email], **slot, **fields})

    def get_attendees(self, name: str) -> list[str] | None:
        return self.send("GET", f"/bookings/{name}").json().get("attendees")

    def create_poll(self) -> str:
        return self.send("POST", "/events", {"title": "Poll", **MONDAY})["Location"]

    def get_names(self, poll: str) -> list[str]:
        return [participant["name"] for participant in self.send("GET", poll).json()["people"]]

    def get_sharing_list(self, email: str) -> list[str]:
        return self.send("GET", f"/users/{email}/sharing").json()["people"]


@pytest.fixture
def office(primaries: Primaries, api_request: Any, create_user: Any, create_token: Any, settings: Any) -> Office:
    settings.RATE_PER_MINUTE = 1_000_000
    return Office(api_request, create_user, create_token)


@pytest.fixture
def run_worker(time_machine: Any) -> Callable[[], None]:
    """Return a function that finishes the reservation syncs of rejected requests."""

    def run_worker() -> None:
        time_machine.move_to(datetime.now(UTC) + timedelta(seconds=LEASE_SECONDS + 1))
        while get_stalled_event_ids():
            sync_stalled_reservations()

    return run_worker


def change_email(old: str = BOB, new: str = ROBERT) -> None:
    result = call("change_email", old, new)
    assert result.code == 0, result.err


def get_reserved_hours(email: str) -> list[int]:
    first_minute = int(FIRST_HOUR.timestamp()) // 60
    return sorted((start - first_minute) // 60 for start in get_reserved_events([email], 0, FOREVER).values())


@contextmanager
def during_scan(function: Callable[[], object]) -> Iterator[None]:
    """Call a function once in the middle of change_email. Like another process, it does not hold the lock."""

    def receiver(**kwargs: Any) -> None:
        signals.email_change_scan_requested.disconnect(receiver)
        Context().run(function)

    signals.email_change_scan_requested.connect(receiver)
    yield
    assert not signals.email_change_scan_requested.disconnect(receiver), "the command did not get to the scan"


def interrupt_change() -> None:
    def press_ctrl_c() -> None:
        raise KeyboardInterrupt

    with during_scan(press_ctrl_c), pytest.raises(KeyboardInterrupt):
        change_email()


def get_warnings(api_request: Any) -> list[dict[str, str]]:
    return api_request("GET", "/health").json()["warnings"]


@pytest.mark.parametrize("cause", [KeyboardInterrupt, ServiceUnavailable])
def test_interrupted_change_tells_the_operator_how_to_finish_it(team, capsys, cause):
    def interrupt():
        raise cause

    with during_scan(interrupt), pytest.raises((KeyboardInterrupt, CommandError)):
        call_command("change_email", BOB, ROBERT)

    warning = capsys.readouterr().err
    assert "return 503" in warning
    assert f"change_email {BOB} {ROBERT}\n" in warning


def test_writes_that_name_either_address_get_503_and_change_nothing(
    team: Team, primaries: Primaries, api_request: Any
) -> None:
    interrupt_change()
    before = read_comparable_data(primaries)

    writes: list[tuple[str, str, Any]] = [("DELETE", team.api_booking, None)]
    for email in (BOB, ROBERT):
        booking = {"title": "Late", "attendees": [ANN, email], **at(15)}
        writes += [
            ("PATCH", f"/users/{email}", {"name": "Rob"}),
            ("PUT", f"/users/{email}/calendars/home", {"kind": "busy", "intervals": [at(16)]}),
            ("POST", "/users", {"email": email, "name": "Rob"}),
            ("PUT", f"/users/{ANN}/sharing", {"rule": "list", "people": [email]}),
            ("PUT", "/bookings/late", booking),
            ("PUT", "/bookings/late", booking | {"if_free": False}),
            ("PUT", "/bookings/late", booking | {"if_free": False, "attendees": [ANN], "invite": [email]}),
            ("PUT", f"{team.open_poll}/people/Rob", {"email": email}),
        ]
    for method, path, body in writes:
        response = api_request(method, path, team.root, body)
        assert (response.status_code, response["Retry-After"]) == (503, "5"), (method, path, body)
        assert response.json()["type"].endswith(":user-locked")
    assert call("create_token", ROBERT).code == 1

    assert read_comparable_data(primaries) == before


def test_page_tells_the_visitor_to_try_again(office: Office) -> None:
    browser, url = browse(office.root), f"/event/book?{urlencode({'attendees': BOB, **at(9)})}"
    interrupt_change()

    response = browser.post(url, read_form(browser.get(url)))

    assert response.status_code == 503
    assert "updating an account that this change concerns. Try again in 5 seconds." in response.text


def test_others_keep_working_during_a_change(team: Team, api_request: Any) -> None:
    def work() -> None:
        team.send("PUT", "/bookings/late", {"title": "Late", "attendees": [CYD, ROOM], **at(15)})  # Cyd lists Bob
        team.send("PUT", f"{team.open_poll}/people/Cyd", {"email": CYD})
        team.send("PATCH", team.by_ann, {"place": "Here"}, team.ann)
        assert team.busy(BOB) == team.busy(ROBERT)
        assert get_warnings(api_request) == []

    with during_scan(work):
        change_email()

    assert team.names(team.open_poll) == [BOB_NAME, "Cyd"]
    assert team.get(f"/users/{CYD}/sharing")["people"] == [ROBERT, ROOT]


def test_worker_does_not_take_a_locked_user_for_an_outage(team: Team) -> None:
    """An error from the repair would restart it forever, and keep the worker from its periodic tasks."""
    calendar_store.change_calendar(
        BOB, "work", lambda user, calendar: replace(calendar, state=CalendarState.REFUSED, next_sync=None)
    )
    interrupt_change()

    worker.repair_due.send(worker.Worker, page=users.get_page("", 10))

    assert team.get(f"/users/{BOB}/calendars/work")["state"] == "refused"


def test_interrupted_change_is_audited_reported_by_health_and_resumed(office: Office, caplog: Any) -> None:
    user_id = users.get(BOB).id
    assert "no unfinished change" in call("change_email", "--resume").err
    interrupt_change()

    assert get_audit_lines(caplog) == [f"command change_email started object user:{user_id}"]
    [warning] = get_warnings(office.api_request)
    assert warning["code"] == "email-change-interrupted"
    assert "change_email --resume" in warning["message"]
    assert "@" not in warning["message"]
    assert f"Finish that first: change_email {BOB} {ROBERT}" in call("change_email", ANN, "anna@example.org").err

    assert call("change_email", "--resume")[:2] == (0, f"changed {BOB} to {ROBERT}\n")
    assert get_warnings(office.api_request) == []
    assert office.book("late", ROBERT, 9).status_code == 201


def test_killed_change_is_reported_once_its_heartbeat_is_missing(office: Office, time_machine: Any) -> None:
    assert run_until_write(change_email, 5)
    assert get_warnings(office.api_request) == []

    time_machine.move_to(datetime.now(UTC) + timedelta(seconds=locks.INTERRUPTED_AFTER_SECONDS + 1))

    assert [warning["code"] for warning in get_warnings(office.api_request)] == ["email-change-interrupted"]


@pytest.mark.long
def test_slow_change_is_not_reported(office: Office, time_machine: Any) -> None:
    def wait() -> None:
        time_machine.move_to(datetime.now(UTC) + timedelta(hours=1))
        eventually(lambda: not get_warnings(office.api_request), "the next heartbeat")

    with during_scan(wait):
        change_email()


def test_stalled_command_cannot_overwrite_what_happened_after_its_rerun(office: Office) -> None:
    def rerun_and_book() -> None:
        change_email()
        assert office.book("late", ROBERT, 9).status_code == 201

    with during_scan(rerun_and_book):
        assert "a newer change_email has taken over" in call("change_email", BOB, ROBERT).err

    assert get_reserved_hours(ROBERT) == [9]
    assert locks.get_lock() is None


def test_second_change_waits_for_the_first(office: Office) -> None:
    anna = "anna@example.org"
    office.book("talk", BOB, 9)
    second = multiprocessing.get_context("fork").Process(target=change_email, args=(ANN, anna))

    def start_second() -> None:
        second.start()
        second.join(0.5)
        assert second.is_alive()

    with during_scan(start_second):
        change_email()
    second.join()

    assert office.get_attendees("talk") == [anna, ROBERT]
    assert get_reserved_hours(anna) == get_reserved_hours(ROBERT) == [9]


def test_email_that_is_taken_just_before_the_lock_stays_writable(office: Office) -> None:
    sign_up = partial(office.send, "POST", "/users", {"email": ROBERT, "name": "Robert"})

    for step in count(1):  # until the sign-up comes too late
        result, _ = run_with_pause(partial(call, "change_email", BOB, ROBERT), step, sign_up)
        if result.code == 0:
            break
        assert "There is already a user" in result.err
        assert office.send("DELETE", f"/users/{ROBERT}").status_code == 204
    assert step > 4


def test_user_can_return_to_their_old_email_and_another_user_can_take_it(office: Office) -> None:
    change_email()
    change_email(ROBERT, BOB)
    office.create_user(ROBERT, availability=ALWAYS)

    assert office.book("first", BOB, 9).status_code == office.book("second", ROBERT, 10).status_code == 201


class SlowWrite(NamedTuple):
    """A request about Bob, and a function that returns whether its result is stored for Robert."""

    send: Callable[[], Any]
    is_stored: Callable[[], bool]


def book(office: Office, **fields: Any) -> SlowWrite:
    def is_stored() -> bool:
        attendees = office.get_attendees("talk")
        assert attendees in (None, [ANN, ROBERT])
        assert get_reserved_hours(ANN) == get_reserved_hours(ROBERT) == ([9] if attendees else [])
        return attendees is not None

    return SlowWrite(partial(office.book, "talk", BOB, 9, **fields), is_stored)


def force_booking(office: Office) -> SlowWrite:
    return book(office, if_free=False)


def move_booking(office: Office) -> SlowWrite:
    def is_stored() -> bool:
        assert office.get_attendees("talk") == [ANN, ROBERT]
        assert get_reserved_hours(ANN) == get_reserved_hours(ROBERT) in ([9], [10])
        return get_reserved_hours(ROBERT) == [10]

    office.book("talk", BOB, 9)
    return SlowWrite(partial(office.book, "talk", BOB, 10), is_stored)


def cancel_booking(office: Office) -> SlowWrite:
    booking = book(office)
    booking.send()
    return SlowWrite(partial(office.send, "DELETE", "/bookings/talk"), lambda: not booking.is_stored())


def answer(office: Office) -> SlowWrite:
    poll = office.create_poll()
    return SlowWrite(
        partial(office.send, "PUT", f"{poll}/people/Bob", {"email": BOB}), lambda: office.get_names(poll) == ["Bob"]
    )


def share(office: Office) -> SlowWrite:
    # If the request looks up the email after the change, the entry is for whoever signs up with it next.
    return SlowWrite(
        partial(office.send, "PUT", f"/users/{ANN}/sharing", {"rule": "list", "people": [BOB]}),
        lambda: office.get_sharing_list(ANN) in ([ROBERT], [BOB]),
    )


def rename(office: Office) -> SlowWrite:
    return SlowWrite(
        partial(office.send, "PATCH", f"/users/{BOB}", {"name": "Rob"}), lambda: users.get(ROBERT).name == "Rob"
    )


@pytest.mark.parametrize("pause", [change_email, pytest.param(interrupt_change, marks=pytest.mark.long)])
@pytest.mark.parametrize(
    "prepare",
    [
        force_booking,
        answer,
        share,
        rename,
        *(pytest.param(prepare, marks=pytest.mark.long) for prepare in (book, move_booking, cancel_booking)),
    ],
)
def test_write_that_is_under_way_is_kept_or_rejected(
    office: Office, primaries: Primaries, run_worker: Any, prepare: Any, pause: Any
) -> None:
    """The request stalls before each of its round trips in turn, while the command runs."""
    write = prepare(office)
    restore = primaries.snapshot()
    statuses = set()

    for step in count(1):
        restore()
        response, has_paused = run_with_pause(write.send, step, pause)
        if not has_paused:
            break
        if pause is interrupt_change:
            change_email()
        run_worker()
        assert write.is_stored() == (response.status_code < 300), f"{response.status_code} at round trip {step}"
        statuses.add(response.status_code)

    assert len(statuses) > 1 or prepare in (rename, cancel_booking)
    assert 500 not in statuses


@pytest.mark.long
def test_move_that_is_under_way_cannot_double_book_the_new_address(
    office: Office, primaries: Primaries, run_worker: Any
) -> None:
    """In a page booking, an attendee keeps their name when their email changes."""
    browser, url = browse(office.root), f"/event/book?{urlencode({'attendees': BOB, **at(9)})}"
    path = browser.post(url, read_form(browser.get(url)))["Location"].replace("event", "events")
    restore = primaries.snapshot()

    def change_and_book() -> None:
        change_email()
        office.book("talk", ROBERT, 10)

    for step in count(1):
        restore()
        response, has_paused = run_with_pause(
            partial(office.send, "PUT", f"{path}/slot", at(10)), step, change_and_book
        )
        if not has_paused:
            break
        run_worker()
        assert get_reserved_hours(ROBERT) == ([10] if response.status_code == 200 else [9, 10]), f"round trip {step}"
    assert response.status_code == 200


@pytest.mark.long
def test_page_booking_that_is_under_way_does_not_name_a_deleted_user(
    office: Office, primaries: Primaries, run_worker: Any
) -> None:
    browser, url = browse(office.root), f"/event/book?{urlencode({'attendees': BOB, **at(9)})}"
    form = read_form(browser.get(url))
    restore = primaries.snapshot()

    for step in count(1):
        restore()
        _, has_paused = run_with_pause(
            partial(browser.post, url, form), step, partial(call, "delete_user", BOB, "--yes")
        )
        if not has_paused:
            break
        run_worker()
        assert primaries.find(BOB) == primaries.find(BOB_NAME) == [], f"round trip {step}"
    assert step > 8


@pytest.mark.parametrize("is_deletion_paused", [True, False])
def test_user_whose_new_email_races_her_deletion_is_deleted_or_keeps_her_bookings(
    office: Office, primaries: Primaries, is_deletion_paused: bool
) -> None:
    office.book("talk", BOB, 9)
    restore, outcomes = primaries.snapshot(), set()
    delete, rename = partial(office.send, "DELETE", f"/users/{BOB}"), partial(call, "change_email", BOB, ROBERT)
    paused, meanwhile = (delete, rename) if is_deletion_paused else (rename, delete)

    for step in count(1):
        restore()
        if not run_with_pause(paused, step, meanwhile)[1]:
            break
        if BOB in users.get_ids([BOB]):  # both were rejected
            assert delete().status_code == 204, f"round trip {step}"
        remaining = list(users.get_ids([BOB, ROBERT]))
        assert office.get_attendees("talk") == [ANN, *remaining], f"round trip {step}"
        outcomes.add(tuple(remaining))
    assert outcomes == {(), (ROBERT,)}


class Load:
    """Five processes that keep writing about either of Bob's addresses, and log the status of each request."""

    def __init__(self, office: Office, log_folder: Path) -> None:
        self.office = office
        self.log_folder = log_folder
        self.started_at = time.monotonic()
        self.writes = [self.book, self.book, self.force_booking, self.answer, self.share]

    def book(self, name: str, email: str, number: int) -> tuple[Any, Any]:
        hour = int((time.monotonic() - self.started_at) * 5)  # several requests compete for each hour
        return self.office.book(name, email, hour), [name, hour]

    def force_booking(self, name: str, email: str, number: int) -> tuple[Any, Any]:
        hour = 10_000 + number
        return self.office.book(name, email, hour, if_free=False), [name, hour]

    def answer(self, name: str, email: str, number: int) -> tuple[Any, Any]:
        poll = self.office.create_poll()
        return self.office.send("PUT", f"{poll}/people/Bob", {"email": email}), poll

    def share(self, name: str, email: str, number: int) -> tuple[Any, Any]:
        owner = f"{name}@example.org"
        self.office.create_user(owner)
        return self.office.send("PUT", f"/users/{owner}/sharing", {"rule": "list", "people": [email]}), owner

    @contextmanager
    def run(self) -> Iterator[None]:
        fork = multiprocessing.get_context("fork")
        stop = fork.Event()
        processes = [fork.Process(target=self._work, args=(index, stop)) for index in range(len(self.writes))]
        for process in processes:
            process.start()
        try:
            yield
        finally:
            stop.set()
            for process in processes:
                process.join()
        assert {process.exitcode for process in processes} == {0}

    def _work(self, index: int, stop: Any) -> None:
        write, numbers = self.writes[index], count()
        with (self.log_folder / str(index)).open("w", buffering=1) as log:
            while not stop.wait(0.03):
                number = next(numbers)
                response, subject = write(f"w{index}-{number}", random.choice([BOB, ROBERT]), number)
                print(json.dumps([write.__name__, response.status_code, subject]), file=log)

    def read_results(self) -> list[Any]:
        """Return the kind, the status and the subject of each write."""
        return [json.loads(line) for log in self.log_folder.iterdir() for line in log.read_text().split("\n")[:-1]]

    def wait_for_each_kind(self, *statuses: int) -> None:
        def count_results() -> Counter[str]:
            return Counter(kind for kind, status, _ in self.read_results() if status in statuses)

        earlier = count_results()
        eventually(lambda: len(count_results() - earlier) == len(set(self.writes)), f"{statuses} for each kind")


@pytest.mark.long
def test_continuous_writes_beside_changes_that_are_killed(office: Office, run_worker: Any, tmp_path: Path) -> None:
    load = Load(office, tmp_path)
    with load.run():
        old, new = BOB, ROBERT
        for kills in ([], [2, 9], [], [16, 4], [24]):
            load.wait_for_each_kind(200, 201)
            for step in kills:
                assert run_until_write(partial(change_email, old, new), step)
            if kills:
                load.wait_for_each_kind(503)
            change_email(old, new)
            old, new = new, old
    run_worker()

    booked_hours = []
    for kind, status, subject in load.read_results():
        assert status in (200, 201, 404, 409, 503)
        is_confirmed = status < 300
        if kind == "answer":
            assert office.get_names(subject) == (["Bob"] if is_confirmed else [])
        elif kind == "share":  # see `share` for why the entry can be either address
            assert len(office.get_sharing_list(subject)) == is_confirmed
        else:
            name, hour = subject
            assert office.get_attendees(name) == ([ANN, ROBERT] if is_confirmed else None)
            booked_hours += [hour] * is_confirmed
    assert get_reserved_hours(ROBERT) == get_reserved_hours(ANN) == sorted(set(booked_hours)) == sorted(booked_hours)
