"""An answer never replaces that of someone else unasked, even if both come from one browser."""

import re
from typing import Any

import pytest
from django.test import Client

from tests.support.access.tokens import ANN, BOB, APIRequest
from tests.support.meetings.events import MONDAY
from tests.support.pages.login import SAME_ORIGIN, log_in
from tests.support.pages.parsing import read_form
from user_service.contrib.meetings import store
from user_service.contrib.meetings.models import Participant
from user_service.contrib.pages.cookies import KEY_COOKIE
from user_service.store import users

TEN, NOON = "2030-01-07.10", "2030-01-07.12"


@pytest.fixture
def path(api_request: APIRequest, ann: str) -> str:
    """The page of Ann's poll."""
    return f"/event/{api_request('POST', '/events', ann, MONDAY | {'title': 'Lunch'}).json()['id']}"


def post(browser: Client, url: str, form: dict[str, Any]) -> Any:
    return browser.post(url, form, headers={"Origin": SAME_ORIGIN})


def answer(browser: Client, url: str, **fields: str) -> Any:
    return post(browser, url, read_form(browser.get(url)) | fields)


def answer_prompt(browser: Client, path: str, page: Any, text: str) -> Any:
    """Press a button of the confirmation, which may belong to the form that switches the visitor."""
    [button] = re.findall(rf'role="alert".*?<button([^>]*)>{text}<', page.text, re.DOTALL)
    fields = read_form(page) | dict(re.findall(r'name="(.*?)" value="(.*?)"', button))
    fields.pop("key", None)
    return post(browser, f"{path}/key" if 'form="visitor"' in button else path, fields)


def get_answers(path: str) -> dict[str, Participant]:
    return dict(store.get(path.removeprefix("/event/")).participants)


def log_in_after_guest(path: str, name: str, token: str) -> Client:
    """Return a browser that has the key of a guest's answer, and then a login."""
    guest, browser = Client(), log_in(token)
    assert answer(guest, path, name=name, free=TEN).status_code == 302
    browser.cookies[KEY_COOKIE] = guest.cookies[KEY_COOKIE].value
    return browser


@pytest.mark.parametrize("person", ["", "Eve"])
def test_organizer_is_told_that_a_namesake_has_answered(ann: str, path: str, person: str) -> None:
    browser = log_in(ann)
    for name in ("Dora", "Eve"):
        answer(browser, f"{path}?person=", name=name, free=TEN)
    before = get_answers(path)

    rejected = answer(browser, f"{path}?person={person}", name="dora", free=NOON)

    assert (rejected.status_code, get_answers(path)) == (403, before)
    assert "Dora has answered already. If this is someone else, add an initial." in rejected.text
    assert re.search(r'<label for="id_name">Name\b', rejected.text)


def test_organizer_can_submit_one_form_again(ann: str, path: str) -> None:
    browser, url = log_in(ann), f"{path}?person="
    form = read_form(browser.get(url))

    for cell in (TEN, TEN, NOON):  # an autosave whose reply was lost is retried with the latest hours
        assert post(browser, url, form | {"name": "Dora", "free": cell}).status_code == 302

    assert read_form(browser.get(f"{url}Dora"))["free"] == [NOON]


@pytest.mark.parametrize("email", [BOB, ANN], ids=["user", "organizer"])
def test_week_of_the_next_login_becomes_an_answer_of_its_own(ann: str, bob: str, path: str, email: str) -> None:
    browser = log_in_after_guest(path, "Dora", {ANN: ann, BOB: bob}[email])
    before = get_answers(path)

    prompt = answer(browser, path, week=email)
    assert (prompt.status_code, get_answers(path)) == (409, before)
    assert f"Are you Dora? The saved hours of {email} would replace the answer of Dora." in prompt.text
    answer(browser, answer_prompt(browser, path, prompt, "No, I’m someone else")["Location"], week=email)

    after = get_answers(path)
    assert after.pop("dora") == before["dora"]
    assert [participant.email for participant in after.values()] == [email]


def test_week_replaces_an_answer_under_another_name_once_confirmed(bob: str, path: str) -> None:
    browser = log_in_after_guest(path, "Bobby", bob)

    answer_prompt(browser, path, answer(browser, path, week=BOB), "Yes, replace my answer")

    assert get_answers(path)["bobby"].email == BOB
    assert answer(browser, path, week=BOB).status_code == 302


def test_week_replaces_the_users_own_answer_without_confirmation(ann: str, bob: str, path: str) -> None:
    organizer, guest = log_in(ann), log_in_after_guest(path, users.get(BOB).name.upper(), bob)
    answer(organizer, path, name="Annie", free=TEN)

    answer(organizer, path, week=ANN)
    answer(guest, path, week=BOB)

    assert [participant.email for participant in get_answers(path).values()] == [ANN, BOB]
