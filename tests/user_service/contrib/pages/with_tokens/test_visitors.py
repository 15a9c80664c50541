"""What the organizer, a participant and a stranger can each see and change on the pages."""

import re
from dataclasses import replace
from typing import Any
from zoneinfo import ZoneInfo

import pytest
from django.test import Client, RequestFactory
from rest_framework.exceptions import PermissionDenied

from common.exceptions import Conflict
from tests.support.access.tokens import ANN, BOB, ROOT, APIRequest, CreateToken, auth_headers
from tests.support.pages.event_pages import press
from tests.support.pages.page_polls import KEY_COOKIES
from user_service.access.authentication import authenticate_token
from user_service.access.models import ADMINISTRATOR, Scope
from user_service.contrib.calendars.models import Calendar, CalendarKind, CalendarState, MissingCalendar
from user_service.contrib.events.services import answering, participants
from user_service.contrib.events.services.events import renew_organizer_key
from user_service.contrib.meetings import store
from user_service.contrib.meetings.exceptions import KeyRequired, NameTaken, OrganizerCannotDecline, UnknownParticipant
from user_service.contrib.meetings.models import AnswerInput, CanceledMeeting, change_rules
from user_service.contrib.meetings.permissions import REQUESTS_PER_MINUTE, Credentials, RateLimit
from user_service.contrib.meetings.services import ownership
from user_service.contrib.pages import authentication, key_policy
from user_service.contrib.pages.calendars.context import build_calendar_row
from user_service.contrib.pages.context.summary import build_summary
from user_service.contrib.pages.cookies import KEY_COOKIE
from user_service.contrib.pages.views.attendance import update_attendance

CLEO, DAN, STRANGER, FORM_KEY = (character * 24 for character in "cdsf")
SLOT = {"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}
BOOKING_URL = f"/event/book?attendees={BOB}&start={SLOT['start']}&end={SLOT['end']}"
LUNCH = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "09:00", "end": "10:00"}
POLL_FORM = LUNCH | {"kind": "dates", "duration": "60"}


def visit(key: str = "", other_key: str = "", token: str | None = None) -> Client:
    browser = Client(headers=auth_headers(token) if token else {})
    browser.cookies.load(dict(zip(KEY_COOKIES, (key, other_key), strict=True)))
    return browser


@pytest.fixture
def poll(api_request: APIRequest, ann: str) -> str:
    """The id of Ann's poll, which the guests Cleo and Dan have answered. Cleo has corrected her name from Clio."""
    event_id: str = api_request("POST", "/events", ann, LUNCH).json()["id"]
    for name, key in (("Clio", CLEO), ("Cleo", CLEO), ("Dan", DAN)):
        answering.save_edited_answer(event_id, name, AnswerInput(), Credentials(key))
    return event_id


@pytest.fixture
def series(ann: str, bob: str) -> str:
    """The id of a weekly meeting that Ann has booked with Bob."""
    booked = visit(token=ann).post(f"{BOOKING_URL}&repeat=weekly&until=2030-01-14", {"key": FORM_KEY})
    return booked["Location"].removeprefix("/event/")


def test_tab_uses_the_key_of_the_participant_whom_it_shows(poll: str) -> None:
    organizer_key = renew_organizer_key(poll)
    aggregate = store.get(poll)
    for query, name, other_key, expected_key in (
        ("", "Dan", DAN, DAN),
        ("", "Dan", STRANGER, None),
        ("", "Clio", DAN, CLEO),
        ("", "", organizer_key, organizer_key),
        ("", "", STRANGER, None),
        ("?person=Dan", "", organizer_key, organizer_key),
        ("?person=Dan", "Dan", DAN, DAN),
    ):
        request = RequestFactory().get(f"/{query or '?'}&as={name}")
        request.COOKIES = dict(zip(KEY_COOKIES, (CLEO, other_key), strict=True))

        sent_name = authentication.get_sent_tab_name(request)

        assert authentication.get_tab_credentials(request, aggregate, sent_name).key == expected_key, (query, name)


def test_tab_never_acts_for_another_person_when_its_own_is_gone(poll: str, ann: str) -> None:
    path = f"/event/{poll}"
    participants.renew_participant_key(poll, "Dan", Credentials(renew_organizer_key(poll)))
    for browser, name in (
        (visit(CLEO, DAN), "Dan"),  # he has a new link
        (visit(DAN, token=ann), "Dan"),
        (visit(renew_organizer_key(poll), DAN), "Dan"),
        (visit(CLEO), ""),  # the organizer has logged out
    ):
        response = browser.get(f"{path}?as={name}")
        page = response.context

        assert (page["participant"], page["is_organizer"], page["tab_name"]) == (None, False, name)
        assert 'form="visitor" name="person"' in response.text


def test_tab_of_a_logged_in_organizer_ignores_the_key_of_a_guest(poll: str, ann: str) -> None:
    visit(CLEO, token=ann).post(f"/event/{poll}", {"as": "", "name": "Ann", "timezone": "UTC"})

    assert set(store.get(poll).participants) == {"ann", "cleo", "dan"}


def test_user_and_guest_take_turns_in_one_browser(poll: str, bob: str) -> None:
    browser, path = visit(other_key=CLEO, token=bob), f"/event/{poll}"
    assert "Use my week" in browser.get(path).text
    browser.post(path, {"week": BOB, "timezone": "UTC"})
    assert f"{path}#" not in browser.get(path).text
    assert browser.post(f"{path}/key")["Location"] == f"{path}?switched&new"

    browser.post(f"{path}/key", {"person": "Cleo"})

    assert browser.cookies[KEY_COOKIE].value == CLEO
    assert "I’m Bob" in visit(CLEO, token=bob).get(path).text
    assert "Remove my answer" in visit(DAN, CLEO).post(f"{path}/people", {"remove": "Cleo"}).text


def test_stranger_gets_no_personal_link_and_answers_only_for_themselves(poll: str) -> None:
    browser, path = visit(STRANGER), f"/event/{poll}"
    assert STRANGER not in browser.get(path).text

    assert browser.post(f"{path}?person=", {"name": "Eve", "timezone": "UTC"})["Location"] == path

    assert f"{path}#{STRANGER}" in browser.get(path).text


def test_guest_undoes_a_decline_with_their_personal_link(poll: str, ann: str, api_request: APIRequest) -> None:
    path, other_device = f"/event/{poll}", Client()
    api_request("PUT", f"/events/{poll}/slot", ann, SLOT)
    visit(DAN).post(f"{path}/people", {"remove": "Dan", "sure": "remove"})

    page = other_device.post(f"{path}/key", {"key": f"{path}#{DAN}"}, follow=True)

    assert "You declined this meeting." in page.text
    assert f"{path}#{DAN}" in page.text
    assert page.redirect_chain == [(f"{path}?switched", 302)]
    assert "<bdi>Dan</bdi>" not in visit(CLEO).get(path).text
    press(other_device, f"{path}/people", page, "I can come after all")
    assert set(store.get(poll).participants) == {"cleo", "dan"}


@pytest.mark.parametrize("login", ["organizer", "attending", "declined"])
def test_personal_link_undoes_its_own_decline_whoever_is_logged_in(
    poll: str, ann: str, bob: str, api_request: APIRequest, login: str
) -> None:
    path, browser = f"/event/{poll}", visit(token=ann if login == "organizer" else bob)
    visit(STRANGER, token=bob).post(path, {"week": BOB, "timezone": "UTC"})
    api_request("PUT", f"/events/{poll}/slot", ann, SLOT)
    if login == "declined":
        browser.post(f"{path}/people", {"remove": "Bob", "sure": "remove"})
    visit(DAN).post(f"{path}/people", {"remove": "Dan", "sure": "remove"})

    page = browser.post(f"{path}/key", {"key": DAN}, follow=True)
    [action] = re.findall(r'action="([^"]+)">\s*<input[^>]+><button[^>]+name="rejoin" value="Dan"', page.text)
    browser.post(action, {"rejoin": "Dan", "as": page.context["tab_name"]})

    assert list(store.get(poll).absent_participants) == (["bob"] if login == "declined" else [])


def test_organizer_is_not_taken_for_someone_who_has_declined_with_their_key(
    poll: str, ann: str, api_request: APIRequest
) -> None:
    key = renew_organizer_key(poll)
    holder = ownership.Holder(key_digest=store.get(poll).event.key_digest)
    answering.save_edited_answer(poll, "Eve", AnswerInput(), Credentials(key), holder=holder)
    api_request("PUT", f"/events/{poll}/slot", ann, SLOT)
    declined = store.update(poll, lambda old: change_rules.withdraw(old, old.participants["eve"])).new
    assert declined.event.has_organizer_key(declined.absent_participants["eve"])

    for browser in (visit(token=ann), visit()):
        page = browser.post(f"/event/{poll}/key", {"key": key}, follow=True)

        assert "Choose another time" in page.text
        assert "declined this meeting" not in page.text
        assert "Not Eve?" not in page.text


@pytest.mark.parametrize("had_rejoined", [False, True])
def test_personal_link_of_a_removed_guest_is_invalid(
    poll: str, ann: str, api_request: APIRequest, had_rejoined: bool
) -> None:
    path, removal = f"/event/{poll}", {"remove": "Dan", "sure": "remove"}
    api_request("PUT", f"/events/{poll}/slot", ann, SLOT)
    if had_rejoined:
        visit(DAN).post(f"{path}/people", removal)
        visit(DAN).post(f"{path}/people", {"rejoin": "Dan"})
    visit(token=ann).post(f"{path}/people", removal)

    assert "This personal link no longer works." in Client().post(f"{path}/key", {"key": DAN}).text


def test_logged_in_user_gets_no_personal_link_by_declining(
    poll: str, ann: str, bob: str, api_request: APIRequest
) -> None:
    browser, path = visit(STRANGER, token=bob), f"/event/{poll}"
    browser.post(path, {"week": BOB, "timezone": "UTC"})
    api_request("PUT", f"/events/{poll}/slot", ann, SLOT)

    page = browser.post(f"{path}/people", {"remove": "Bob", "sure": "remove"}, follow=True)

    assert "You declined this meeting." in page.text
    assert STRANGER not in page.text


@pytest.mark.parametrize(("action", "field"), [("change", "delete"), ("slot", "drop")])
def test_participant_cannot_submit_the_forms_of_the_organizer(poll: str, action: str, field: str) -> None:
    page = visit(CLEO).post(f"/event/{poll}/{action}", {field: "1"})

    assert (page.status_code, "If that is you, log in first." in page.text) == (403, True)


def test_participant_sees_no_controls_of_the_organizer(poll: str, ann: str, api_request: APIRequest) -> None:
    assert "I’m the organizer" not in visit(CLEO).get(f"/event/{poll}").text

    api_request("PUT", f"/events/{poll}/slot", ann, SLOT)

    assert visit(CLEO).get(f"/event/{poll}?another").context["is_time_fixed"]


def test_organizer_overwrites_no_answer_by_accident(poll: str, ann: str) -> None:
    browser, path, form = visit(token=ann), f"/event/{poll}", {"timezone": "UTC"}
    browser.post(path, form | {"name": "Ann"})

    assert browser.post(f"{path}?person=", form | {"name": "Cleo"}).status_code == 403
    saved = browser.post(f"{path}?person=Removed", form | {"name": "Max", "before": "Removed"})

    assert saved["Location"] == "?person=Max"
    assert set(store.get(poll).participants) == {"ann", "cleo", "dan", "max"}


def test_guest_has_a_key_before_answering_but_cannot_subscribe_yet(poll: str) -> None:
    browser, path = visit(), f"/event/{poll}"

    browser.get(path)

    assert browser.cookies[KEY_COOKIE].value
    assert browser.post(f"{path}/mail", {"email": BOB})["Location"] == path
    assert browser.post(f"{path}/key")["Location"] == f"{path}?switched"


def test_key_opens_each_of_its_answers(poll: str) -> None:
    answering.save_answer(poll, "Eve", AnswerInput(), Credentials(DAN))

    for name in ("Dan", "Eve"):
        assert visit(DAN).get(f"/event/{poll}?person={name}").context["participant"].name == name


def test_changed_answer_gets_no_new_key(poll: str, ann: str, api_request: APIRequest) -> None:
    changed = api_request("PUT", f"/events/{poll}/people/Cleo", ann, {"intervals": []})

    assert (changed.status_code, changed.json().get("key")) == (200, None)


def test_participant_can_neither_add_others_nor_renew_a_key(poll: str) -> None:
    with pytest.raises(PermissionDenied):
        answering.add_participant(poll, "Eve", AnswerInput(), Credentials(CLEO))
    with pytest.raises(PermissionDenied):
        participants.renew_participant_key(poll, "Cleo", Credentials(CLEO))


def test_rename_reaches_only_the_answer_that_the_form_showed(poll: str) -> None:
    answering.save_answer(poll, "Eve", AnswerInput(), Credentials(DAN))  # one key for two answers

    with pytest.raises(NameTaken):
        answering.save_edited_answer(poll, "Dan", None, Credentials(DAN), "Eve")
    with pytest.raises(UnknownParticipant):
        answering.save_edited_answer(poll, "Max", None, Credentials(renew_organizer_key(poll)), "Removed")
    answering.save_edited_answer(poll, "Eva", None, Credentials(DAN), "Eve")
    answering.save_edited_answer(poll, "Cleopatra", None, Credentials(CLEO), "Dan")

    assert set(store.get(poll).participants) == {"cleopatra", "dan", "eva"}


def test_only_whoever_has_declined_gets_their_emails_back(
    poll: str, ann: str, bob: str, root: str, api_request: APIRequest
) -> None:
    path = f"/events/{poll}"
    api_request("PUT", f"{path}/people/Bobby", bob, {"email": BOB})
    store.update(poll, lambda old: old.map_participants(lambda other: replace(other, notification_email=ANN)))
    api_request("PUT", f"{path}/slot", ann, SLOT)
    for name, key in (("Cleo", CLEO), ("Bobby", bob)):
        assert api_request("DELETE", f"{path}/people/{name}", key).status_code == 204
    organizer = Credentials(renew_organizer_key(poll), authenticate_token(root))

    for name, email, is_subscribed in (("Eve", "", False), ("Ann", ANN, False), ("Cleo", "", True), ("Bob", BOB, True)):
        saved = answering.save_answer(poll, name, AnswerInput(email=email), organizer)
        assert bool(saved.participant.notification_email) == is_subscribed, name


def test_only_the_organizer_and_the_attendee_see_a_decline(series: str, ann: str, bob: str) -> None:
    path, browsers = f"/event/{series}", [visit(token=token) for token in (ann, bob, None)]

    visit(token=bob).post(f"{path}/absences", {"person": "Bob", "miss": "2030-01-14"})
    assert ["Not attending Mon" in browser.get(path).text for browser in browsers] == [True, True, False]

    visit(token=bob).post(f"{path}/people", {"remove": "Bob", "sure": "remove"})
    assert [">Declined<" in browser.get(path).text for browser in browsers] == [True, True, False]


def test_cookie_cannot_hold_the_text_from_which_a_digest_was_built(series: str) -> None:
    browser = visit(f"login {FORM_KEY}", f"login {FORM_KEY}")

    assert browser.get(f"/event/{series}/change").status_code == 403
    denied = browser.post(f"/event/{series}/absences", {"person": "Ann", "miss": "2030-01-14"})
    assert denied["Location"].startswith("/login?")


def test_key_of_a_booking_identifies_its_organizer_and_is_hidden_from_a_login(series: str, ann: str) -> None:
    key = renew_organizer_key(series)

    assert Credentials(key).is_participant(store.get(series).participants["ann"])
    assert key not in visit(key, token=ann).get(f"/event/{series}").text


def test_link_in_an_email_cannot_decline_for_the_organizer(series: str) -> None:
    store.update(series, lambda old: old.map_participants(lambda other: replace(other, notification_email=other.email)))

    with pytest.raises(OrganizerCannotDecline):
        participants.remove_participant(series, "Ann", Credentials(notification_email=ANN))


def test_link_in_an_email_cannot_delete_an_answer_while_no_time_is_scheduled(poll: str) -> None:
    store.update(poll, lambda old: old.map_participants(lambda other: replace(other, notification_email=BOB)))

    with pytest.raises(Conflict):
        update_attendance(RequestFactory().post("/", {"remove": "Cleo"}), poll, BOB)


def test_sharing_rule_does_not_restrict_answers_without_logins(bob: str, api_request: APIRequest) -> None:
    assert api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "nobody"}).status_code == 200

    assert ownership.get_answering_user(BOB, Credentials(caller=ADMINISTRATOR)).email == BOB


def test_link_in_an_email_declines_for_nobody_but_its_recipient(series: str) -> None:
    with pytest.raises(KeyRequired):
        update_attendance(RequestFactory().post("/", {"remove": "Ann"}), series, BOB)
    update_attendance(RequestFactory().post("/", {"remove": ROOT}), series, ROOT)

    assert set(store.get(series).participants) == {"ann", "bob"}


def test_nobody_is_named_as_the_organizer_without_logins(series: str, settings: Any) -> None:
    settings.IS_OPEN = True

    page = visit().get(f"/event/{series}")

    assert page.context["organizer"] is None
    assert "Organizer" not in page.text
    assert build_summary(store.get(series), "UTC").organizer == ""


def test_key_policy_expects_no_user_or_key_that_is_not_stored(series: str) -> None:
    event = store.get(series).event

    assert key_policy.can_resubmit_booking(CanceledMeeting(1, creator_id="", key_digest=""), event)
    assert not key_policy.has_login(replace(event, creator_id=None))


@pytest.mark.usefixtures("bob")
def test_booking_form_with_a_guessable_key_is_rejected(ann: str) -> None:
    assert visit(token=ann).post(BOOKING_URL, {"key": "1"}).status_code == 400


@pytest.mark.parametrize(("events", "target"), [("users", "/login"), ("everyone", "/event/")])
def test_setting_decides_whether_a_guest_can_submit_a_new_poll(settings: Any, events: str, target: str) -> None:
    settings.EVENTS = events

    assert visit().post("/event/new", POLL_FORM)["Location"].startswith(target)


@pytest.mark.usefixtures("bob")
@pytest.mark.parametrize(
    ("limit", "url", "fields"),
    [
        (RateLimit.CREATE, "/event/new", POLL_FORM),
        (RateLimit.UPDATE, "/event/{}", {"name": "Eve", "timezone": "UTC"}),
        (RateLimit.EMAIL, "/event/{}/invite", {"email": BOB}),
        (RateLimit.EMAIL, "/event/{}/mail", {"email": BOB}),
        (RateLimit.EMAIL, BOOKING_URL, {"key": FORM_KEY}),
    ],
    ids=["poll", "response", "invitation", "subscription", "booking"],
)
def test_form_has_a_rate_limit(
    poll: str, ann: str, settings: Any, monkeypatch: pytest.MonkeyPatch, *, limit: RateLimit, url: str, fields: Any
) -> None:
    settings.EVENTS = "everyone"
    monkeypatch.setitem(REQUESTS_PER_MINUTE, limit, 1)
    browser = visit(token=ann if limit is RateLimit.EMAIL else None)

    assert [browser.post(url.format(poll), fields).status_code == 429 for _ in range(2)] == [False, True]


def test_read_only_login_cannot_manage_tokens(ann: str, create_token: CreateToken) -> None:
    browser = visit(token=create_token(ANN, Scope.FREEBUSY))

    assert browser.get("/login/tokens").status_code == 403
    assert browser.post("/login/tokens", {"revoke": authenticate_token(ann).token_id}).status_code == 403


@pytest.mark.parametrize("is_owner", [True, False])
@pytest.mark.parametrize("state", [CalendarState.OK, CalendarState.REFUSED])
def test_only_the_owner_sees_the_names_and_links_of_an_account(state: CalendarState, is_owner: bool) -> None:
    calendar = Calendar(
        name="work", kind=CalendarKind.GOOGLE, state=state, missing=(MissingCalendar("Therapy", "It is gone."),)
    )

    row = build_calendar_row(ANN, calendar, ZoneInfo("UTC"), is_owner=is_owner)

    assert bool(row.choose_url or row.connect_url) == is_owner
    assert ("Therapy" in str(row.calendar.missing)) == is_owner


def test_there_are_no_tokens_without_logins(settings: Any) -> None:
    settings.IS_OPEN = True

    assert "You don’t need tokens here." in visit().get("/login/tokens").text


@pytest.mark.usefixtures("bob")
def test_only_an_administrator_can_look_up_the_week_of_another(ann: str, root: str) -> None:
    assert visit(token=ann).get("/week", {"email": BOB})["Location"] == f"/week/{ANN}"
    assert visit(token=root).get("/week", {"email": BOB})["Location"] == f"/week/{BOB}"
