"""The owner of an answer is decided when it is made. Dora has an account, and Ann organizes the poll."""

from dataclasses import replace

import pytest

from tests.support.access.tokens import ANN, BOB
from tests.support.api.problems import assert_problem
from tests.support.pages.login import SAME_ORIGIN, log_in, submit_form
from tests.support.pages.page_polls import BEN, Poll, open_browser, press, read_text, save, submit_answer
from tests.support.pages.parsing import read_form
from user_service.access.models import Scope
from user_service.contrib.meetings import store
from user_service.contrib.meetings.identifiers import hash_key
from user_service.contrib.pages.cookies import KEY_COOKIE

pytestmark = pytest.mark.quick

DORA, LAPTOP = "dora@example.org", "d" * 24
NINE, TEN = "2030-01-07.09", "2030-01-07.10"
HOURS = {"intervals": [{"date": "2030-01-07", "start": "09:00", "end": "10:00"}]}


@pytest.fixture
def dora(create_user, create_token):
    create_user(DORA, name="Dora")
    return create_token(DORA)


@pytest.fixture
def laptop(dora):
    """Dora's browser, which has got a key before she logged in."""
    return open_browser(LAPTOP, token=dora)


@pytest.fixture
def poll(api_request, ann):
    return Poll(api_request, ann)


@pytest.fixture
def can_read(api_request, poll):
    return lambda secret, name="Dora": api_request("GET", f"/events/{poll.id}/people/{name}", secret).status_code == 200


def get_owner(poll, name="Dora"):
    owner = poll.stored.get_participant(name).owner
    return owner and owner.email


HER_HOURS = HOURS | {"email": DORA, "timezone": "UTC"}


@pytest.fixture
def put(api_request, poll):
    return lambda secret, body, name="Dora": api_request("PUT", f"/events/{poll.id}/people/{name}", secret, body)


def test_intervals_with_her_email_and_token_are_hers_and_reserve_her_time(api_request, poll, put, dora):
    created = put(dora, HER_HOURS)
    repeated = put(dora, HER_HOURS)
    poll.schedule()

    assert (created.status_code, "key" in created.json(), repeated["ETag"]) == (201, False, created["ETag"])
    busy = api_request("GET", f"/users/{DORA}/busy?start=2030-01-07&end=2030-01-08", dora).json()["busy"]
    assert [interval["start"] for interval in busy] == ["2030-01-07T09:00:00Z"]
    assert "Lunch" in open_browser(token=dora).get("/start").text.partition('id="upcoming"')[2]


def test_intervals_without_her_email_are_a_guests(poll, put, dora):
    assert "key" in put(dora, HOURS).json()
    assert get_owner(poll) is None


def test_intervals_with_her_email_replace_her_week(poll, put, dora):
    put(dora, {"email": DORA})

    assert put(dora, HER_HOURS | {"name": "Dora M."}).json()["intervals"][0]["end"] == "10:00"
    assert get_owner(poll, "Dora M.") == DORA


def test_nobody_else_can_send_intervals_with_her_email(poll, put, dora, ann, root, create_token):
    before = poll.stored

    for secret in (None, poll.key, ann, root, create_token(DORA, Scope.FREEBUSY)):
        assert_problem(put(secret, HER_HOURS), 403, "Only a user's own token")
    assert poll.stored == before


def test_intervals_with_her_email_give_her_no_second_answer(poll, put, dora):
    put(dora, HER_HOURS)

    assert_problem(put(dora, HER_HOURS, "Eve"), 409, "Your account already has an answer")


def test_intervals_with_the_organizers_email_do_not_replace_the_answer_of_a_guest(poll, put, ann):
    put(None, HOURS, "Eve")
    before = poll.stored

    assert_problem(put(ann, {"intervals": [], "email": ANN}, "Eve"), 409, "The answer of Eve is not yours.")
    assert poll.stored == before


def test_another_name_is_confirmed_once_and_is_hers(poll, laptop, dora):
    form = read_form(laptop.get(poll.path)) | {"name": "Dora M.", "free": NINE}

    question = laptop.post(poll.path, form)
    assert (question.status_code, poll.stored.get_participant("Dora M.")) == (409, None)
    assert "Is Dora now called Dora M.?" in read_text(question)
    laptop.post(poll.path, form | {"sure": "renamed"})
    submit_answer(laptop, poll.path, free=[NINE, TEN])

    poll.schedule()
    assert get_owner(poll, "Dora M.") == DORA
    assert "Lunch" in open_browser(token=dora).get("/start").text.partition('id="upcoming"')[2]


@pytest.mark.parametrize("renamer", ["her browser", "her token", "the organizer"])
def test_rename_keeps_the_owner(poll, laptop, dora, renamer):
    submit_answer(laptop, poll.path, free=NINE)

    if renamer == "her browser":
        submit_answer(laptop, poll.path, name="Eve", sure="renamed")
    else:
        poll.call("PUT", "/people/Dora", {"name": "Eve"}, dora if renamer == "her token" else poll.key)

    assert get_owner(poll, "Eve") == DORA


def test_organizer_stays_the_owner_of_her_renamed_hours(poll, ann):
    browser = open_browser(token=ann)
    submit_answer(browser, poll.path, free=NINE)

    submit_answer(browser, poll.path, name="Annie", sure="renamed")

    assert get_owner(poll, "Annie") == ANN


@pytest.mark.parametrize("has_visited_before", [False, True])
@pytest.mark.parametrize("response", [{"free": NINE}, {"week": DORA}], ids=["hours", "week"])
def test_next_person_at_her_browser_does_not_have_her_answer(poll, dora, response, has_visited_before):
    browser = log_in(dora)
    if has_visited_before:
        browser.cookies[KEY_COOKIE] = LAPTOP
    form = read_form(browser.get(poll.path)) | response
    assert browser.post(poll.path, form, headers={"Origin": SAME_ORIGIN}).status_code == 302
    assert (KEY_COOKIE in browser.cookies) == has_visited_before

    submit_form(browser, "/logout", "/login")

    page = browser.get(poll.path)
    assert (read_form(page)["before"], DORA in page.text) == ([""], False)
    assert submit_form(browser, f"{poll.path}/people", poll.path, remove="Dora", sure="remove").status_code == 403


def test_login_without_the_scope_self_answers_as_a_guest(poll, dora, create_token, can_read):
    page = save(open_browser(LAPTOP, token=create_token(DORA, Scope.FREEBUSY)), poll.path, name="Dee", free=NINE)

    assert (get_owner(poll, "Dee"), can_read(LAPTOP, "Dee")) == (None, True)
    assert "This is my answer" not in read_text(page)


def test_someone_else_gets_the_form_of_a_guest(poll, laptop, dora):
    question = laptop.post(poll.path, read_form(laptop.get(poll.path)) | {"name": "Eve"})

    form = press(laptop, question, "No, I’m someone else")
    assert "Use my week" in read_text(question)
    assert "Use my week" not in read_text(form)
    page = save(laptop, form.wsgi_request.get_full_path(), name="Eve", free=NINE)

    assert get_owner(poll, "Eve") is None
    assert 'id="personal"' in page.text
    assert read_form(laptop.post(f"{poll.path}/key", follow=True))["name"] == ["Dora"]  # "Answer as someone else"


def test_stale_empty_form_adds_no_second_answer(poll, laptop):
    form = read_form(laptop.get(poll.path)) | {"free": NINE}

    statuses = [laptop.post(poll.path, form | {"name": name}).status_code for name in ("Dora", "Dora", "Eve")]

    assert (statuses, list(poll.stored.participants)) == ([302, 302, 409], ["ben", "cleo", "dora"])


@pytest.mark.parametrize("is_organizer", [False, True])
@pytest.mark.parametrize("button", ["claim", "confirmed_week"])
def test_guest_gives_her_answer_to_her_account(poll, ann, dora, *, can_read, button, is_organizer):
    email, token = (ANN, ann) if is_organizer else (DORA, dora)
    submit_answer(open_browser(LAPTOP), poll.path, name="Dee", free=NINE)
    browser = open_browser(LAPTOP, token=token)
    assert "This is my answer" in read_text(browser.get(poll.path))

    page = save(browser, poll.path, **{button: email})

    assert "Dee (you)" in read_text(page)
    assert "This is my answer" not in read_text(page)
    assert ("Edit poll" in read_text(page)) == is_organizer
    assert (get_owner(poll, "Dee"), can_read(token, "Dee"), can_read(LAPTOP, "Dee")) == (email, True, False)
    assert LAPTOP not in browser.cookies.output()


def test_saving_under_the_name_of_the_login_claims_nothing(poll, laptop):
    submit_answer(open_browser(LAPTOP), poll.path, name="Dora", free=NINE)

    submit_answer(laptop, poll.path, free=TEN)

    assert get_owner(poll) is None


@pytest.mark.parametrize("button", ["claim", "confirmed_week"])
def test_user_who_has_answered_claims_no_second_answer(poll, laptop, dora, button):
    submit_answer(laptop, poll.path, free=NINE)
    browser = open_browser(BEN, token=dora)
    page = browser.get(poll.path)

    rejected = browser.post(poll.path, read_form(page) | {button: DORA})

    assert "This is my answer" not in read_text(page)
    assert "Use my week" not in read_text(page)
    assert "already has an answer in this poll" in read_text(rejected)
    assert get_owner(poll, "Ben") is None


def test_name_alone_claims_nothing(poll, laptop):
    form = read_form(laptop.get(poll.path)) | {"name": "Ben", "before": "Ben", "claim": "1"}

    assert laptop.post(poll.path, form).status_code == 403
    assert get_owner(poll, "Ben") is None


@pytest.mark.parametrize("is_week", [False, True])
def test_person_whom_a_program_adds_with_the_key_of_the_organizer_is_not_the_organizer(
    api_request, poll, bob, settings, is_week
):
    settings.IS_OPEN = True
    body = {"email": BOB} if is_week else HOURS
    added, retried = (api_request("PUT", f"/events/{poll.id}/people/Bob", poll.key, body) for _ in range(2))
    before, browser = poll.stored.get_participant("Bob"), open_browser(poll.key)

    page = save(browser, poll.path, name="Ann", free=TEN, sure="renamed")

    assert (added.status_code, retried.status_code, poll.stored.get_participant("Bob")) == (201, 200, before)
    assert "Ann (you)" in read_text(page)
    assert "Bob (you)" in read_text(open_browser(added.json()["key"]).get(poll.path))


def test_intervals_with_her_token_are_those_of_a_guest(api_request, poll, dora, can_read):
    key = api_request("PUT", f"/events/{poll.id}/people/Dora", dora, HOURS).json()["key"]

    assert (get_owner(poll), can_read(key)) == (None, True)


def test_hours_that_replace_a_week_keep_its_user_and_end_its_key(api_request, poll, dora, can_read):
    key = api_request("PUT", f"/events/{poll.id}/people/Dora", dora, {"email": DORA}).json()["key"]

    poll.call("PUT", "/people/Dora", {"name": "Dee", **HOURS}, dora)

    assert (get_owner(poll, "Dee"), can_read(key, "Dee")) == (DORA, False)


def test_hours_that_replace_a_week_keep_its_key_until_she_saves_with_tokens(poll, dora, settings, can_read):
    settings.IS_OPEN = True
    browser = open_browser(LAPTOP)

    submit_answer(browser, poll.path, week=DORA)
    submit_answer(browser, poll.path, free=TEN)

    assert (get_owner(poll), can_read(LAPTOP)) == (DORA, True)

    settings.IS_OPEN = False
    poll.call("PUT", "/people/Dora", HOURS, dora)
    assert (get_owner(poll), can_read(LAPTOP)) == (DORA, False)


@pytest.mark.parametrize("response", [{"free": NINE}, {"week": DORA}], ids=["hours", "week"])
def test_new_link_keeps_the_owner_with_open_access(api_request, poll, laptop, settings, response):
    submit_answer(laptop, poll.path, **response)
    settings.IS_OPEN = True
    confirmation = open_browser(poll.key).post(f"{poll.path}/people", {"renew": "Dora"})

    key = api_request("POST", f"/events/{poll.id}/people/Dora/key", poll.key).json()["key"]

    assert "belongs to no account" not in read_text(confirmation)
    assert get_owner(poll) == DORA
    assert "Dora (you)" in read_text(open_browser(key).get(poll.path))


def test_presumed_owner_of_an_earlier_release_is_a_real_one_and_her_key_still_works(poll, laptop, bob, can_read):
    submit_answer(laptop, poll.path, free=NINE)
    stored = replace(
        poll.stored.get_participant("Dora"), key_digest=hash_key(LAPTOP), unknown_fields={"owner_presumed": True}
    )
    store.update(poll.id, lambda old: old.with_participant("Dora", stored))

    claim = {"name": "Bob", "before": "Dora", "timezone": "UTC", "free": NINE, "sure": "renamed", "claim": "1"}

    open_browser(LAPTOP, token=bob).post(poll.path, claim)

    assert (get_owner(poll, "Bob"), can_read(LAPTOP, "Bob")) == (DORA, True)


def test_owner_that_release_1_19_has_stored_without_an_email_can_claim_her_hours(poll, laptop):
    submit_answer(laptop, poll.path, free=NINE)
    owned = poll.stored.get_participant("Dora")
    stored = owned.with_answer(replace(owned.marks, owner=owned.owner._replace(email="")))
    store.update(poll.id, lambda old: old.with_participant("Dora", stored))
    assert "This is my answer" in read_text(laptop.get(poll.path))

    submit_answer(laptop, poll.path, claim="1")

    assert get_owner(poll) == DORA
