"""Only Dora changes the hours of her answer in Ann's poll, whether she has marked them or uses her week."""

import pytest

from tests.support.access.tokens import ANN
from tests.support.meetings.reserved_time import DORA
from tests.support.pages.page_polls import Poll, open_browser, read_text, submit_answer
from tests.support.pages.parsing import read_form
from user_service.access.models import Scope
from user_service.store import users

pytestmark = pytest.mark.quick

MORNING = {"intervals": [{"date": "2030-01-07", "start": "09:00", "end": "12:00"}]}
LOCKED = "Only Dora can change these hours, after logging in."


@pytest.fixture(params=[{"free": ["2030-01-07.09"]}, {"week": DORA}], ids=["marks", "week"])
def poll(request, api_request, ann, dora):
    poll = Poll(api_request, ann)
    submit_answer(open_browser(token=dora), poll.path, **request.param)
    return poll


@pytest.fixture
def put(api_request, poll):
    return lambda key, body=MORNING, name="Dora": api_request("PUT", f"/events/{poll.id}/people/{name}", key, body)


def test_organizer_cannot_change_her_hours(poll, put, ann):
    before = poll.stored

    for denied in (put(poll.key), put(ann), put(ann, {"email": ANN}), put(poll.key, MORNING | {"name": "Eve"})):
        assert denied.status_code == 403
        assert denied.json()["detail"] == f"{LOCKED} The organizer can remove the answer, and add one for a guest."
    assert poll.stored == before


def test_she_changes_her_hours_and_the_organizer_those_of_a_guest(poll, put, dora):
    assert put(dora).json()["intervals"][0]["end"] == "12:00"
    assert put(poll.key, name="Ben").status_code == 200


@pytest.mark.parametrize("poll", [{"week": DORA}], indirect=True)
def test_new_key_does_not_unlock_her_week(api_request, poll, put):
    key = api_request("POST", f"/events/{poll.id}/people/Dora/key", poll.key).json()["key"]

    assert put(key).status_code == 403
    assert LOCKED in read_text(open_browser(key).get(poll.path))


@pytest.mark.parametrize("poll", [{"free": ["2030-01-07.09"]}], indirect=True)
def test_her_marks_get_no_new_key(api_request, poll):
    before, organizer = poll.stored, open_browser(poll.key)

    denied = api_request("POST", f"/events/{poll.id}/people/Dora/key", poll.key)
    pages = [organizer.post(f"{poll.path}/people", {"renew": "Dora", "sure": sure}) for sure in ("", "renew")]

    assert [response.status_code for response in (denied, *pages)] == [403, 403, 403]
    assert denied.json()["detail"] == f"{LOCKED} The organizer can remove the answer, and add one for a guest."
    assert poll.stored == before


def test_organizers_key_does_not_change_the_hours_of_her_own_account(poll, put, ann):
    submit_answer(open_browser(token=ann), poll.path, free=["2030-01-07.09"])

    assert put(poll.key, name="Ann").status_code == 403
    assert put(ann, name="Ann").status_code == 200


@pytest.mark.parametrize(("rule", "status"), [("everyone", 200), ("nobody", 403)])
def test_users_write_may_unless_she_shares_with_nobody(api_request, put, dora, create_token, rule, status):
    assert api_request("PUT", f"/users/{DORA}/sharing", dora, {"rule": rule}).status_code == 200

    assert put(create_token(ANN, Scope.WRITE_USERS)).status_code == status


def test_organizer_renames_and_removes_her_answer(poll, put):
    assert put(poll.key, {"name": "Dora M."}).status_code == 200
    assert poll.stored.get_participant("Dora M.").owner.email == DORA

    poll.call("DELETE", "/people/Dora M.")
    assert put(poll.key).status_code == 201


def test_organizer_can_send_her_hours_back_with_a_new_name(poll, put, dora):
    put(dora)

    assert put(poll.key, MORNING | {"name": "Dora M."}).status_code == 200
    assert poll.stored.get_participant("Dora M.").owner.email == DORA


def test_hours_of_a_deleted_user_are_not_locked(poll, put, dora):
    put(dora)
    users.delete(DORA)  # as earlier releases did

    assert put(poll.key, {"intervals": []}).status_code == 200


def test_organizers_page_offers_a_rename_in_place_of_her_grid(poll):
    browser, url, before = open_browser(poll.key), f"{poll.path}?person=Dora", poll.stored.get_participant("Dora")
    page = browser.get(url)
    assert LOCKED in read_text(page)
    assert 'name="free"' not in page.text

    denied = browser.post(url, read_form(page) | {"free": ["2030-01-07.11"]})
    assert (denied.status_code, poll.stored.get_participant("Dora")) == (403, before)
    submit_answer(browser, url, name="Dora M.")

    assert poll.stored.get_participant("Dora M.").answer.has_same_hours(before.answer)


def test_new_link_is_offered_only_if_it_can_change_the_answer(poll, settings):
    def is_offered(name):
        return f"New link for {name}" in read_text(open_browser(poll.key).get(poll.path, {"person": name}))

    assert (is_offered("Dora"), is_offered("Ben")) == (False, True)
    settings.IS_OPEN = True
    assert is_offered("Dora")
