"""Dora answers with her week on her laptop. On her phone, which has only her login, she then enters hours."""

import pytest
from django_redis import get_redis_connection

from tests.support.access.tokens import ANN, BOB
from tests.support.pages.page_polls import BEN, Poll, open_browser, press, read_text, save, submit_answer
from tests.support.pages.parsing import read_form
from tests.support.system import commands
from user_service.access.models import Scope
from user_service.store import keys, users

DORA, LAPTOP = "dora@example.org", "d" * 24
NINE, TEN = "2030-01-07.09", "2030-01-07.10"
HOURS = {"intervals": [{"date": "2030-01-07", "start": "09:00", "end": "10:00"}]}


@pytest.fixture
def dora(create_user, create_token):
    create_user(DORA, name="Dora")
    return create_token(DORA)


@pytest.fixture
def laptop(dora):
    return open_browser(LAPTOP, token=dora)


@pytest.fixture
def poll(api_request, ann, laptop):
    poll = Poll(api_request, ann)
    submit_answer(laptop, poll.path, week=DORA)
    return poll


@pytest.fixture
def phone(poll, dora):
    phone = open_browser(token=dora)
    submit_answer(phone, poll.path, free=NINE)
    return phone


@pytest.fixture
def can_save(api_request, poll):
    return lambda token, name="Dora": (
        api_request("PUT", f"/events/{poll.id}/people/{name}", token, HOURS).status_code == 200
    )


def test_her_devices_take_turns(poll, phone, laptop):
    assert read_form(phone.get(poll.path)).get("free") == [NINE]
    assert read_form(save(laptop, poll.path, free=TEN))["free"] == [TEN]
    assert read_form(save(phone, poll.path, free=[NINE, TEN]))["free"] == [NINE, TEN]
    assert list(poll.stored.participants) == ["ben", "cleo", "dora"]
    assert poll.stored.user_participants == []


def test_login_declines_and_returns(poll, phone):
    poll.schedule()

    page = press(phone, press(phone, phone.get(poll.path), "Decline"), "Decline")

    assert list(poll.stored.absent_participants) == ["dora"]
    assert "Dora (you)" in read_text(press(phone, page, "I can come after all"))
    assert poll.stored.absent_participants == {}


def test_token_keeps_an_answer_that_a_program_has_added(api_request, poll, root, bob, can_save):
    poll.call("PUT", "/people/Bob", {"email": BOB}, key=root)

    assert [can_save(bob, "Bob") for _ in range(2)] == [True, True]
    assert users.get(BOB).id not in api_request("GET", f"/events/{poll.id}/people/Bob", bob).text


def test_login_keeps_its_answer_in_the_tab_of_a_guest(poll, dora, can_save):
    browser = open_browser(BEN, token=dora)

    submit_answer(browser, f"{poll.path}?person=Dora", free=NINE)

    assert can_save(dora)
    assert read_form(browser.get(poll.path))["before"] == ["Ben"]


def test_only_that_user_with_the_scope_self_has_access(phone, dora, bob, create_token, can_save):
    tokens = (dora, bob, create_token(DORA, Scope.FREEBUSY, Scope.WRITE_USERS), None)

    assert [can_save(token) for token in tokens] == [True, False, False, False]


def test_organizer_keeps_an_answer_that_a_program_has_added(poll, ann, root):
    poll.call("PUT", "/people/Ann", {"email": ANN}, key=root)

    assert read_form(save(open_browser(token=ann), poll.path, free=NINE)).get("free") == [NINE]


def test_organizer_keeps_her_answer_beside_one_that_has_her_key(poll, ann):
    browser = open_browser(token=ann)
    submit_answer(browser, poll.path, week=ANN)
    poll.answer("Aaron", poll.key)

    assert read_form(save(browser, poll.path, free=NINE))["before"] == ["Ann"]


def test_rename_by_the_organizer_locks_no_user_out(poll, ann, dora, can_save):
    submit_answer(open_browser(token=ann), f"{poll.path}?person=Dora", name="DORA")

    assert can_save(dora)


def test_login_keeps_the_answer_when_the_laptop_uses_the_week_for_a_while(poll, phone, laptop, dora, can_save):
    submit_answer(laptop, poll.path, week=DORA)
    submit_answer(laptop, poll.path, free=TEN)

    assert can_save(dora)


def test_week_of_another_user_cannot_take_the_answer_from_the_login(api_request, poll, dora, bob, can_save):
    key = api_request("POST", f"/events/{poll.id}/people/Dora/key", poll.key).json()["key"]
    form = {"name": "Dora", "before": "Dora", "timezone": "UTC", "confirmed_week": BOB}

    response = open_browser(key, token=bob).post(poll.path, form)

    assert response.status_code == 403
    assert [can_save(secret) for secret in (dora, key, bob)] == [True, False, False]


def test_taken_name_leads_to_the_login(poll, phone):
    browser = open_browser()

    page = browser.post(poll.path, read_form(browser.get(poll.path)) | {"name": "Dora"})

    assert "If that is you, log in" in read_text(page)


@pytest.mark.parametrize("has_answered", [False, True])
def test_namesake_who_is_logged_in_is_not_told_to_log_in(poll, phone, bob, has_answered):
    browser = open_browser(token=bob)
    if has_answered:
        submit_answer(browser, poll.path, free=NINE)

    page = browser.post(poll.path, read_form(browser.get(poll.path)) | {"name": "Dora", "sure": "renamed"})

    assert "Dora has answered already. If this is someone else, add an initial." in read_text(page)


def test_answer_follows_the_user_to_a_new_email(phone, create_user, create_token, can_save):
    assert commands.call("change_email", DORA, "new@example.org").code == 0
    create_user(DORA)

    assert [can_save(create_token(email)) for email in ("new@example.org", DORA)] == [True, False]


def test_next_user_with_the_email_has_no_access(api_request, phone, root, create_user, create_token, can_save):
    assert api_request("DELETE", f"/users/{DORA}", root).status_code == 204
    create_user(DORA)

    assert not can_save(create_token(DORA))


@pytest.mark.parametrize("has_declined", [False, True])
def test_delete_user_removes_her_answer(poll, phone, dora, has_declined):
    user_id = users.get(DORA).id
    if has_declined:
        poll.schedule()
        poll.decline("Dora", dora)

    assert commands.call("delete_user", DORA, "--yes").code == 0

    assert user_id not in str(get_redis_connection().hgetall(keys.event(poll.id)))
    assert "Dora" not in read_text(open_browser(poll.key).get(poll.path))


def test_delete_user_keeps_the_owners_of_other_answers(poll, phone, dora, bob, can_save):
    submit_answer(open_browser(token=bob), poll.path, free=NINE)

    assert commands.call("delete_user", BOB, "--yes").code == 0

    assert poll.stored.get_participant("Bob") is None
    assert can_save(dora)


def test_organizer_gets_no_key_for_her_own_hours(api_request, poll, ann):
    browser = open_browser(token=ann)
    submit_answer(browser, poll.path, week=ANN)
    submit_answer(browser, poll.path, free=NINE)

    assert api_request("POST", f"/events/{poll.id}/people/Ann/key", ann).status_code == 403

    assert "Ann (you)" in read_text(browser.get(poll.path))
