"""The command change_email."""

import json
import time
from dataclasses import replace
from itertools import count
from typing import Any

import pytest
from cryptography.fernet import Fernet

from common.clock import current_minute
from common.domain.timezones import DAY_MINUTES
from tests.support.access.tokens import ANN, BOB, ROOT
from tests.support.store.crashes import Primaries, run_until_write
from tests.support.system.commands import call
from tests.user_service.contrib.with_tokens.lifecycle.team import (
    BOB_NAME,
    CYD,
    ROBERT,
    ROOM,
    Team,
    decrypt_calendar,
    log_in_at_provider,
    read_comparable_data,
)
from user_service.access.services.tokens import start_session
from user_service.contrib.calendars import store as calendar_store
from user_service.contrib.notifications.emails import build_personal_url
from user_service.contrib.notifications.services import subscriptions
from user_service.contrib.notifications.tokens import Subscription
from user_service.contrib.openid.backends import authenticate_claims
from user_service.contrib.openid.models import Claims
from user_service.store import keys, locks, tokens, users


def change_email() -> None:
    assert call("change_email", BOB, ROBERT)[:2] == (0, f"changed {BOB} to {ROBERT}\n")


def test_user_keeps_their_id_calendars_and_reservations(team: Team, primaries: Primaries) -> None:
    busy = team.busy(BOB)

    result = call("change_email", "Bob@Example.org", "Robert@Example.com", "--json")

    assert json.loads(result.out) == {"old": BOB, "new": ROBERT}
    assert users.get(ROBERT).id == team.bob_id
    assert team.busy(ROBERT) == busy != []
    assert decrypt_calendar(ROBERT) == ("secret", {"/home/": "Home"})
    assert f"{ROBERT}\nwork".encode() in primaries.read_all()[keys.sync_queue(keys.bucket_tag(ROBERT))]
    # The calendar keeps the old address, under which the user may have declined invitations.
    assert team.get(f"/users/{ROBERT}/calendars/work")["owner"] == BOB
    assert primaries.find(BOB) == [keys.calendars(ROBERT)]


@pytest.mark.quick
def test_user_keeps_their_meetings_and_access_but_not_their_tokens(
    team: Team, api_request: Any, create_token: Any
) -> None:
    change_email()

    assert api_request("GET", f"/users/{ROBERT}", team.bob).status_code == 401
    robert = create_token(ROBERT)
    assert team.get(team.api_booking)["attendees"] == [ANN, ROBERT]
    assert team.get(team.api_booking)["invite"] == [ROBERT]
    assert team.names(team.open_poll) == [BOB_NAME]
    assert team.get(f"/users/{CYD}/sharing")["people"] == [ROBERT, ROOT]
    team.send("GET", f"/users/{CYD}/availability", token=robert)
    team.send("DELETE", f"{team.by_ann}/people/{BOB_NAME}", token=robert)
    for path in (team.by_bob, team.only_organized):
        team.send("DELETE", path, token=robert)
    for path in (team.api_booking, team.bob_alone):
        team.send("DELETE", path)
    assert team.busy(ROBERT) == []


@pytest.mark.parametrize("email_at_provider", [BOB, ROBERT])
def test_openid_account_logs_in_as_the_moved_user(team: Team, email_at_provider: str) -> None:
    change_email()

    caller = log_in_at_provider(email_at_provider)

    assert (caller.email, caller.user_id) == (ROBERT, team.bob_id)


def test_nothing_is_sent_and_later_changes_go_to_the_new_address(team: Team, receive_emails: Any) -> None:
    change_email()
    assert receive_emails() == []

    team.send("DELETE", team.api_booking)

    assert [email[:2] for email in receive_emails()] == [(ROBERT, "Canceled: Interview")]


def get_personal_link(path: str, email: str) -> str:
    """Return the link in an invitation that is sent now."""
    event_id = path.rpartition("/")[2]
    return build_personal_url(event_id, f"/event/{event_id}", email)


def test_link_in_an_earlier_invitation_unsubscribes_and_declines(team: Team, client: Any, receive_emails: Any) -> None:
    link = get_personal_link(team.by_ann, BOB)
    change_email()
    assert call("change_email", ROBERT, "rob@example.org").code == 0

    assert "rob@example.org" in client.post(link, {"List-Unsubscribe": "One-Click"}).text
    team.send("PATCH", team.by_ann, {"place": "Here"}, team.ann)
    assert "rob@example.org" not in [recipient for recipient, _, _ in receive_emails()]

    assert client.post(link, {"remove": BOB_NAME}).status_code == 200
    assert team.names(team.by_ann) == ["Ann", "Room"]


def test_link_of_someone_who_had_unsubscribed_still_declines(team: Team, client: Any) -> None:
    link = get_personal_link(team.by_ann, BOB)
    client.post(link, {"List-Unsubscribe": "One-Click"})
    change_email()

    assert client.post(link, {"remove": BOB_NAME}).status_code == 200
    assert team.names(team.by_ann) == ["Ann", "Room"]


@pytest.mark.quick
def test_links_of_two_owners_of_an_address_each_act_for_their_owner(team: Team, client: Any, time_machine: Any) -> None:
    bobs_link = get_personal_link(team.by_ann, BOB)
    change_email()
    assert call("change_email", ROOM, BOB).code == 0
    time_machine.shift(2)
    rooms_link = get_personal_link(team.by_ann, BOB)

    for link, other_name in ((bobs_link, "Room"), (rooms_link, BOB_NAME)):
        client.post(link, {"remove": other_name})
        assert other_name in team.names(team.by_ann)
    client.post(rooms_link, {"remove": "Room"})
    assert team.names(team.by_ann) == ["Ann", BOB_NAME]


def test_deletion_after_a_change_leaves_neither_address(team: Team, primaries: Primaries) -> None:
    change_email()

    assert call("delete_user", ROBERT, "--yes").code == 0

    assert primaries.find(BOB) == primaries.find(ROBERT) == primaries.find(BOB_NAME) == []


def test_organizer_is_told_of_enough_answers_at_the_new_address(team: Team, receive_emails: Any) -> None:
    subscription = Subscription(BOB, participant_digest="", answer_count=1, language="en")
    subscriptions.subscribe(team.only_organized.rpartition("/")[2], subscription)
    change_email()

    team.send("PUT", f"{team.only_organized}/people/Cyd", {"intervals": []})

    assert [recipient for recipient, _, _ in receive_emails()] == [ROBERT]


@pytest.mark.quick
@pytest.mark.parametrize("is_slow", [False, True])
def test_session_of_a_stranger_with_the_new_address_does_not_become_the_user(
    team: Team, api_request: Any, settings: Any, is_slow: bool
) -> None:
    """A slow login is verified before the change, and gets its session afterwards."""
    settings.SIGN_UP = True
    stranger = authenticate_claims(Claims("a stranger", f"aaaaaaaa-{'1' * 24}", ROBERT, frozenset(), "-"))
    session = start_session(stranger)

    change_email()

    if is_slow:
        session = start_session(stranger)
    else:
        assert tokens.get_all(ROBERT) == []
    assert api_request("GET", f"/users/{ROBERT}", session.secret).status_code == 401


def test_calendars_are_synced_at_once_under_the_new_address(team: Team) -> None:
    tomorrow = current_minute() + DAY_MINUTES
    calendar_store.change_calendar(BOB, "work", lambda user, calendar: replace(calendar, next_sync=tomorrow))

    change_email()

    assert calendar_store.claim_due(int(time.time()), 60, "a worker") == (ROBERT, "work", "a worker")


@pytest.mark.quick
def test_entry_for_an_earlier_owner_of_the_old_email_gives_no_access(
    team: Team, api_request: Any, create_user: Any, create_token: Any
) -> None:
    team.send("DELETE", f"/users/{BOB}")
    create_user(BOB)

    change_email()

    assert api_request("GET", f"/users/{CYD}/availability", create_token(ROBERT)).status_code == 404
    assert team.names(team.open_poll) == []


@pytest.mark.parametrize(
    ("old", "new", "code", "message"),
    [
        (BOB, ANN, 1, f"There is already a user with the email {ANN}."),
        (BOB, BOB.upper(), 1, f"The user already has the email {BOB}."),
        (ROBERT, "new@example.org", 1, f"There is no user with the email {ROBERT}."),
        (BOB, "robert", 2, "NEW: "),
    ],
)
def test_invalid_arguments_change_nothing(
    team: Team, primaries: Primaries, old: str, new: str, code: int, message: str
) -> None:
    before = primaries.read_all()

    result = call("change_email", old, new)

    assert result.code == code
    assert message in result.err
    assert primaries.read_all() == before


def test_wrong_calendar_key_changes_nothing(team: Team, primaries: Primaries, settings: Any) -> None:
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
    before = primaries.read_all()

    assert "Set CALENDAR_KEYS as for user-service" in call("change_email", BOB, ROBERT).err

    assert primaries.read_all() == before


@pytest.mark.parametrize("has_other_key", [True, False])
def test_interrupted_change_finishes_without_the_calendar_key(team: Team, settings: Any, has_other_key: bool) -> None:
    busy, original_keys = team.busy(BOB), settings.CALENDAR_KEYS
    assert run_until_write(change_email, 16)
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()] if has_other_key else []

    result = call("change_email", "--resume")

    assert (result.code, locks.get_lock()) == (0, None)
    assert "calendar work cannot be decrypted" in result.err
    assert team.busy(ROBERT) == busy
    # The key may only have been missing from this command. What was copied with it stays usable.
    settings.CALENDAR_KEYS = original_keys
    assert decrypt_calendar(ROBERT) == ("secret", {"/home/": "Home"})


def test_calendar_that_was_not_copied_before_its_key_was_lost_is_kept(
    team: Team, primaries: Primaries, settings: Any
) -> None:
    busy, restore = team.busy(BOB), primaries.snapshot()
    for step in count(1):
        restore()
        assert run_until_write(change_email, step)
        if users.get_ids([ROBERT]):
            break
    assert calendar_store.get_calendars_with_caches(ROBERT) == {}
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]

    result = call("change_email", "--resume")

    assert (result.code, locks.get_lock()) == (0, None)
    assert f"{ROBERT} must connect it again" in result.err
    assert team.busy(ROBERT) == busy
    team.send("DELETE", f"/users/{ROBERT}/calendars/work")


def test_interrupted_change_must_be_finished_first(team: Team, api_request: Any) -> None:
    busy = team.busy(BOB)
    assert run_until_write(change_email, 16)

    remedy = f"Finish that first: change_email {BOB} {ROBERT}"
    for email in (BOB, ROBERT):
        assert remedy in call("change_email", email, "other@example.org").err
        assert remedy in call("delete_user", email, "--yes").err
        assert api_request("DELETE", f"/users/{email}", team.root).status_code == 409
    assert remedy in call("change_email", ROBERT, BOB).err

    change_email()
    assert (team.busy(ROBERT), team.get(team.api_booking)["attendees"]) == (busy, [ANN, ROBERT])
    assert call("delete_user", ROBERT, "--yes").code == 0


@pytest.mark.extended
def test_change_that_is_killed_at_any_step_is_completed_by_repeating_it(
    team: Team, primaries: Primaries, time_machine: Any
) -> None:
    restore = primaries.snapshot()
    change_email()
    expected = read_comparable_data(primaries)
    time_machine.shift(60)  # the comparison must not depend on the minute

    for step in count(1):
        restore()
        if not run_until_write(change_email, step):
            break
        # In the meantime, no meeting may hide the user.
        assert len(team.get(team.api_booking)["attendees"]) == 2
        assert BOB_NAME in team.names(team.by_ann)
        change_email()
        assert read_comparable_data(primaries) == expected, f"killed before write {step}"
    assert step > 20
