"""Deleting a user, by request and by command."""

import json
from functools import partial
from itertools import count
from typing import Any
from urllib.parse import urlencode

import pytest
from django.core.management import call_command

from tests.support.access.tokens import ANN, BOB, ROOT
from tests.support.meetings.events import MONDAY
from tests.support.store.crashes import Primaries, run_until_write, run_with_pause
from tests.support.system.commands import call, get_audit_lines
from tests.user_service.contrib.with_tokens.lifecycle.team import (
    BOB_NAME,
    CYD,
    ROOM,
    Team,
    at,
    browse,
    read_comparable_data,
)
from user_service.store import users

DELETED_TEXT = "An attendee’s account was deleted."


def delete_by_command(team: Team) -> None:
    assert call("delete_user", BOB, "--yes").code == 0


def delete_by_request(team: Team) -> None:
    team.send("DELETE", f"/users/{BOB}", token=team.bob)


both_ways = pytest.mark.parametrize("delete", [delete_by_command, delete_by_request])


def id_of(path: str) -> str:
    return path.rpartition("/")[2]


@both_ways
def test_meetings_lose_the_attendee_and_get_a_new_version(team: Team, api_request: Any, delete: Any) -> None:
    etags = {path: team.send("GET", path)["ETag"] for path in (team.api_booking, team.by_ann, team.open_poll)}
    known = team.send("POST", "/events/changes", {"events": {id_of(team.by_ann): 0}}).json()

    delete(team)

    for path, etag in etags.items():
        assert api_request("GET", path, team.root, **{"If-None-Match": etag}).status_code == 200
    assert id_of(team.by_ann) in team.send("POST", "/events/changes", known).json()["events"]
    assert team.get(team.api_booking)["attendees"] == [ANN]
    assert (team.names(team.by_ann), team.names(team.open_poll)) == (["Ann", "Room"], [])
    assert team.get(team.by_ann)["title"] == "Ann and Room"


@both_ways
def test_booking_without_attendees_is_canceled_and_organizer_is_notified_once(
    team: Team, api_request: Any, receive_emails: Any, delete: Any
) -> None:
    delete(team)

    assert api_request("GET", team.bob_alone, team.root).status_code == 404
    to_ann, to_cyd = receive_emails()
    assert to_ann[:2] == (ANN, "One attendee fewer: Ann and Room")
    assert DELETED_TEXT in to_ann[2]
    assert "Remaining attendees: Ann and Room" in to_ann[2].splitlines()
    assert to_cyd[:2] == (CYD, "Canceled: Focus")
    assert receive_emails() == []


def test_organizer_is_notified_of_each_deletion(team: Team, receive_emails: Any) -> None:
    for email in (ROOM, BOB):
        team.send("DELETE", f"/users/{email}")
        assert [recipient for recipient, _, text in receive_emails() if DELETED_TEXT in text and recipient == ANN] == [
            ANN
        ]


@both_ways
def test_deletion_leaves_neither_name_nor_email(
    team: Team, primaries: Primaries, receive_emails: Any, delete: Any
) -> None:
    assert {key.partition(":")[0] for key in primaries.find(BOB_NAME)} == {"user", "event", "told"}

    delete(team)

    assert primaries.find(BOB) == primaries.find(BOB_NAME) == []
    assert not any(BOB_NAME in f"{subject} {text}" for _, subject, text in receive_emails())
    assert team.get(f"/users/{CYD}/sharing")["people"] == [ROOT]


@both_ways
def test_key_of_a_poll_ends_with_its_organizer(team: Team, api_request: Any, delete: Any) -> None:
    team.send("PATCH", team.only_organized, {"place": "Here"}, team.poll_key)

    delete(team)

    assert api_request("PATCH", team.only_organized, team.poll_key, {"place": "There"}).status_code == 403


def test_entries_from_before_a_user_joined_do_not_admit_the_next_owner_of_the_email(
    team: Team, primaries: Primaries, api_request: Any, create_user: Any, create_token: Any
) -> None:
    dee, eve = "dee@example.org", "eve@example.org"
    team.send("PUT", f"/users/{ANN}/sharing", {"rule": "list", "people": [dee, eve]})
    team.send("PUT", "/bookings/visit", {"title": "Visit", "attendees": [ANN], "invite": [dee], **at(15)})
    create_user(dee)
    assert api_request("GET", f"/users/{ANN}/availability", create_token(dee)).status_code == 200

    team.send("DELETE", f"/users/{dee}")
    assert api_request("DELETE", f"/users/{eve}", team.root).status_code == 404

    assert primaries.find(dee) == []
    for email, status in {dee: 404, eve: 200}.items():
        create_user(email)
        assert api_request("GET", f"/users/{ANN}/availability", create_token(email)).status_code == status


def test_command_removes_an_address_that_has_no_user(team: Team, primaries: Primaries) -> None:
    dee = "dee@example.org"
    team.send("PUT", f"/users/{ANN}/sharing", {"rule": "list", "people": [dee]})
    team.send("PUT", "/bookings/visit", {"title": "Visit", "attendees": [ANN], "invite": [dee], **at(15)})

    assert call("delete_user", dee, "--yes").code == 1

    assert primaries.find(dee) == []


def test_command_for_an_unknown_email_changes_nothing(team: Team, primaries: Primaries) -> None:
    before = primaries.read_all()

    assert call("delete_user", "bobb@example.org", "--yes").code == 1

    assert primaries.read_all() == before


def test_interrupted_command_has_written_an_audit_line_and_the_remedy(team: Team, caplog: Any, capsys: Any) -> None:
    def press_ctrl_c() -> None:
        raise KeyboardInterrupt

    caplog.clear()
    for step in range(12, 100, 12):  # until it is past listing the meetings, which changes nothing
        with pytest.raises(KeyboardInterrupt):
            run_with_pause(partial(call_command, "delete_user", BOB, "--yes"), step, press_ctrl_c)
        if "started" in caplog.text:
            break

    assert "Run this command again" in capsys.readouterr().err
    assert get_audit_lines(caplog) == [f"command delete_user started object user:{team.bob_id}"]


def test_cancellation_names_the_organizer_only_if_they_canceled(team: Team, receive_emails: Any) -> None:
    assert call("delete_event", id_of(team.by_ann), "--yes").code == 0
    assert {text.splitlines()[0] for _, _, text in receive_emails()} == {"This series was canceled."}

    team.send("DELETE", team.by_bob, token=team.bob)
    assert [text.splitlines()[0] for to, _, text in receive_emails() if to == ROOM] == [
        f"{BOB_NAME} canceled this series."
    ]


def test_failed_precondition_changes_nothing(team: Team, primaries: Primaries, api_request: Any) -> None:
    before = read_comparable_data(primaries)

    assert api_request("DELETE", f"/users/{BOB}", team.root, **{"If-Match": '"old"'}).status_code == 412

    assert read_comparable_data(primaries) == before


@pytest.mark.quick
@both_ways
def test_series_continues_but_the_id_of_its_organizer_stops_working(team: Team, api_request: Any, delete: Any) -> None:
    busy = team.busy(ROOM)
    team.send("PATCH", team.by_bob, {"place": "Here"}, team.bob_key)

    delete(team)

    assert api_request("DELETE", team.by_bob, team.bob_key).status_code == 403
    assert team.busy(ROOM) == busy
    new_key = json.loads(call("show_event", id_of(team.by_bob), "--new-key", "--json").out)["key"]
    team.send("DELETE", team.by_bob, token=new_key)


@pytest.mark.quick
@pytest.mark.parametrize("is_canceled", [False, True])
def test_revoked_key_does_not_work_in_the_booking_form(team: Team, api_request: Any, is_canceled: bool) -> None:
    """The form's key determines the id of the event, so that submitting the form twice books one meeting."""
    delete_by_command(team)
    if is_canceled:
        assert call("delete_event", id_of(team.by_bob), "--yes").code == 0
    before = api_request("GET", team.by_bob).json().get("title")

    url = f"/event/book?{urlencode({'attendees': ROOM, **at(18)})}"
    response = browse(team.ann).post(url, {"key": team.bob_key, "title": "Mine"})

    assert response.status_code == 403
    assert api_request("GET", team.by_bob).json().get("title") == before


def test_generated_title_loses_a_removed_attendee_without_an_email_to_the_others(
    team: Team, primaries: Primaries, receive_emails: Any
) -> None:
    team.send("DELETE", f"{team.by_ann}/people/{BOB_NAME}", token=team.ann)

    assert team.get(team.by_ann)["title"] == "Ann and Room"
    assert [recipient for recipient, _, _ in receive_emails()] == [BOB]
    delete_by_command(team)
    assert primaries.find(BOB_NAME) == []


def test_typed_title_keeps_a_removed_attendee(team: Team) -> None:
    team.send("PATCH", team.by_ann, {"title": f"Farewell, {BOB_NAME}"}, team.ann)

    team.send("DELETE", f"{team.by_ann}/people/{BOB_NAME}", token=team.ann)

    assert team.get(team.by_ann)["title"] == f"Farewell, {BOB_NAME}"


@pytest.mark.quick
def test_command_prints_the_events_that_lose_their_organizer(team: Team, api_request: Any) -> None:
    event_ids = {id_of(team.by_bob), id_of(team.only_organized)}

    *lines, last_line = call("delete_user", BOB, "--yes").out.splitlines()

    organized = [line for line in lines if "organizer" in line]
    assert {id_of(line) for line in organized} == event_ids
    assert all(line.startswith(f"continues without its organizer {BOB}: http") for line in organized)
    assert last_line == f"deleted {BOB}"
    assert api_request("DELETE", team.only_organized, team.poll_key).status_code == 403


def test_id_of_another_organizer_keeps_working(team: Team) -> None:
    created = team.send("POST", "/events", {"title": "Poll", **MONDAY})
    path, key = created["Location"], created.json()["key"]
    team.send("PUT", f"{path}/people/Bob", {"email": BOB})

    delete_by_command(team)

    team.send("PATCH", path, {"place": "Here"}, key)


def test_sharing_list_gets_a_new_version(team: Team, api_request: Any) -> None:
    path = f"/users/{CYD}/sharing"
    etag = team.send("GET", path)["ETag"]

    delete_by_request(team)

    response = api_request("GET", path, team.root, **{"If-None-Match": etag})
    assert response.json()["people"] == [ROOT]
    assert api_request("PUT", path, team.root, {"rule": "nobody"}, **{"If-Match": response["ETag"]}).status_code == 200


@pytest.mark.quick
@pytest.mark.parametrize("is_restored", [False, True])
def test_export_and_import_give_no_access_to_the_next_owner_of_an_email(
    team: Team, primaries: Primaries, api_request: Any, create_user: Any, create_token: Any, is_restored: bool
) -> None:
    if is_restored:  # the import then saves the list before its users exist
        exported = call("export_users").out
        primaries.flush()
        assert call("import_users", "-", stdin=exported).code == 0
    assert api_request("GET", f"/users/{CYD}/availability", create_token(BOB)).status_code == 200
    assert api_request("DELETE", f"/users/{BOB}", create_token(BOB)).status_code == 204
    create_user(BOB)
    new_bob = create_token(BOB)
    assert api_request("GET", f"/users/{CYD}/availability", new_bob).status_code == 404

    assert call("import_users", "-", stdin=call("export_users").out).code == 0

    assert api_request("GET", f"/users/{CYD}/availability", new_bob).status_code == 404
    assert users.get(CYD).sharing.emails == (ROOT,)


def test_export_of_a_user_with_calendars_omits_deleted_users(team: Team) -> None:
    team.send("PUT", f"/users/{CYD}/calendars/home", {"kind": "busy", "intervals": [at(16)]})

    delete_by_request(team)

    exported = call("export_users").out
    assert CYD in exported
    assert BOB not in exported


@pytest.mark.extended
@both_ways
def test_deletion_that_is_killed_at_any_step_is_completed_by_repeating_it(
    team: Team, primaries: Primaries, delete: Any
) -> None:
    restore = primaries.snapshot()
    delete(team)
    expected = read_comparable_data(primaries)

    for step in count(1):
        restore()
        if not run_until_write(partial(delete, team), step):
            break
        if any(users.get_records([BOB])):
            delete(team)
        actual = read_comparable_data(primaries)
        if delete is delete_by_request:  # the request needs its token until the end, which then only expires
            actual = {key: value for key, value in actual.items() if key in expected or not key.startswith("token:")}
        assert actual == expected, f"killed before write {step}"
    assert step > 6
