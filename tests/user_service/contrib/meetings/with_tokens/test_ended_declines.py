"""Dora, with her marks or her week, or the guest Ben declines Ann's poll. Then it gets another time."""

import re
import threading
from dataclasses import replace

import pytest

from tests.support.meetings.reserved_time import DORA, SERIES, at, get_reserved
from tests.support.pages.page_polls import BEN, Poll, open_browser, press, read_text, save
from tests.support.pages.parsing import read_form
from tests.support.system import commands
from user_service.contrib.meetings import store
from user_service.contrib.meetings.models import MAX_PARTICIPANTS
from user_service.contrib.notifications import tasks
from user_service.contrib.notifications.services.subscriptions import subscribe
from user_service.contrib.notifications.tokens import Subscription

pytestmark = pytest.mark.quick

BENS_ADDRESS, SUBJECT = "ben@example.org", "Scheduled without you: Lunch"
WITHOUT = "This meeting takes place without you on 7 Jan. I can come"
UNCONFIRMED = "Hasn’t confirmed this time"
LATER = at("11:00", "12:00")

both_answers = pytest.mark.parametrize("answer", ["marks", "week"])
with_week = pytest.mark.parametrize("answer", ["week"])


def get_text(email):
    return email.get_body(("plain",)).get_content()


def get_link(email):
    return re.search(r"/event/\w+/mail\?stop=[\w-]+", get_text(email))[0]


def decline(poll, browser, name="Dora"):
    assert browser.post(f"{poll.path}/people", {"remove": name, "sure": "remove"}).status_code == 302


@pytest.fixture(autouse=True)
def take_emails(mail_server, time_machine):
    """Return a function that sends the pending emails, and returns those to one address."""
    time_machine.move_to("2030-01-01T00:00:00Z")

    def take(address=DORA):
        time_machine.shift(61)  # past the debounce
        tasks.send_due(threading.Event())
        return [email for email in mail_server.take() if email["To"] == address]

    return take


@pytest.fixture
def answer():
    return "marks"


@pytest.fixture(autouse=True)
def poll(api_request, answer, take_emails, build_poll_once):
    def build(ann, phone):
        poll = Poll(api_request, ann, weekdays=["monday"])
        save(phone, poll.path, **({"week": DORA} if answer == "week" else {"free": ["monday.09", "monday.10"]}))
        poll.schedule()
        take_emails()
        return poll

    return build_poll_once(answer, build)


@pytest.fixture
def declined(poll, phone, take_emails):
    """The link in the email that confirms her decline."""
    decline(poll, phone)
    return get_link(*take_emails())


@both_answers
def test_she_is_told_of_the_new_time_once_and_joins(poll, declined, take_emails):
    poll.schedule(**LATER)

    [email] = take_emails()
    assert (email["Subject"], email.get_body(("calendar",))) == (SUBJECT, None)
    assert "11:00" in get_text(email)
    assert "weren’t available" not in get_text(email)
    poll.call("PATCH", "", {"place": "Roof"})
    assert (take_emails(), get_reserved(poll)) == ([], [])

    page = open_browser().get(get_link(email))
    assert WITHOUT in read_text(page)
    assert "declined" not in read_text(page)
    for _ in range(2):
        assert "Your time is reserved." in read_text(open_browser().post(declined, {"attend": "Dora"}))
    assert get_reserved(poll) == ["07 11:00-12:00"]
    assert [each.get_body(("calendar",)).get_param("method") for each in take_emails()] == ["REQUEST"]


@both_answers
@pytest.mark.usefixtures("declined")
def test_pages_show_her_as_left_out(poll, phone):
    poll.schedule(**LATER)

    page, organizers = phone.get(poll.path), read_text(open_browser(poll.key).get(poll.path))

    assert WITHOUT in read_text(page)
    assert not re.search("declined|after all|Add to my", read_text(page), re.IGNORECASE)
    assert (f"Dora {UNCONFIRMED}" in organizers, "Declined" in organizers) == (True, False)
    assert f"Dora (you) {UNCONFIRMED}" in read_text(page)
    assert UNCONFIRMED in read_text(phone.get("/start"))
    assert "Dora" not in read_text(open_browser().get(poll.path))
    press(phone, page, "I can come")
    assert get_reserved(poll) == ["07 11:00-12:00"]


@both_answers
@pytest.mark.parametrize("is_reopened", [False, True])
@pytest.mark.usefixtures("declined")
def test_her_other_meeting_blocks_only_her(api_request, poll, phone, book, *, answer, is_reopened):
    book(**LATER)
    if is_reopened and answer == "week":
        poll.call("DELETE", "/slot")
    poll.schedule(**LATER)
    before = poll.stored

    assert phone.post(f"{poll.path}/people", {"attend": "Dora"}).status_code == 409

    named = api_request("PUT", f"/events/{poll.id}/slot", poll.key, at("10:00", "11:00") | {"if_free": ["Dora"]})
    assert named.json()["detail"] == "Dora is not free at this time."
    assert poll.stored == before
    assert "Dora" not in api_request("GET", f"/events/{poll.id}", poll.key).text
    assert "Dora" not in api_request("POST", "/events/query", None, {"event": poll.id, **LATER}).text


@both_answers
@pytest.mark.usefixtures("declined")
def test_she_joins_the_free_dates_of_a_series_whatever_her_calendar_says(api_request, poll, phone, book, dora):
    book(**at("11:00", "12:00", "01-14"))
    assert api_request("PUT", f"/users/{DORA}/overrides/2030-01-21", dora, {"intervals": []}).status_code < 300
    poll.schedule(**LATER, **SERIES)

    page = press(phone, phone.get(poll.path), "I can come")

    assert get_reserved(poll) == ["07 11:00-12:00", "21 11:00-12:00"]
    assert "without you on 14 Jan" in read_text(page)


@both_answers
@pytest.mark.usefixtures("declined")
def test_nobody_else_can_say_that_she_comes(poll, ann, root):
    poll.schedule(**LATER)
    browsers = [
        open_browser(),
        open_browser(BEN),
        open_browser(poll.key),
        *(open_browser(token=t) for t in (ann, root)),
    ]

    assert {browser.post(f"{poll.path}/people", {"attend": "Dora"}).status_code for browser in browsers} == {403}
    assert get_reserved(poll) == []


@both_answers
def test_decline_holds_while_the_meeting_overlaps(poll, declined, take_emails):
    poll.schedule(**at("09:30", "10:30"))

    assert take_emails() == []
    assert "You declined this meeting." in read_text(open_browser().get(declined))


@both_answers
def test_decline_ends_when_small_moves_have_left_the_declined_time(poll, declined, take_emails):
    poll.schedule(**at("09:30", "10:30"))
    poll.schedule(**at("10:00", "11:00"))

    assert [email["Subject"] for email in take_emails()] == [SUBJECT]
    assert WITHOUT in read_text(open_browser().get(declined))


@both_answers
def test_decline_holds_through_a_jump_within_the_declined_time(poll, declined, take_emails):
    poll.schedule(**at("09:00", "09:30"))
    poll.schedule(**at("09:30", "10:00"))

    assert take_emails() == []
    assert "You declined this meeting." in read_text(open_browser().get(declined))


def test_declined_day_keeps_its_date_in_another_time_zone(api_request, ann):
    days = {"dates": ["2030-01-07", "2030-01-08"], "start": "00:00", "end": "24:00", "duration": 1440}
    created = api_request("POST", "/events", ann, {"title": "Trip", "timezone": "UTC", **days}).json()
    path, key = f"/events/{created['id']}", created["key"]
    ben = api_request("PUT", f"{path}/people/Ben", None, {"intervals": []}).json()["key"]
    api_request("PUT", f"{path}/slot", key, {"start": "2030-01-07T00:00Z", "end": "2030-01-08T00:00Z"})
    open_browser(ben).post(f"/event/{created['id']}/people", {"remove": "Ben", "sure": "remove"})
    api_request("PATCH", path, key, {"timezone": "Europe/Berlin"})
    assert store.get(created["id"]).event.withdrawn_names == ("Ben",)

    api_request("PUT", f"{path}/slot", key, {"start": "2030-01-07T23:00Z", "end": "2030-01-08T23:00Z"})

    assert store.get(created["id"]).event.withdrawn_names == ()


@both_answers
@pytest.mark.parametrize("is_moved", [False, True])
@pytest.mark.usefixtures("declined")
def test_she_can_delete_the_answer_after_declining(api_request, poll, dora, take_emails, is_moved):
    if is_moved:
        poll.schedule(**LATER)
        take_emails()

    statuses = [api_request("DELETE", f"/events/{poll.id}/people/Dora", key).status_code for key in (BEN, dora, dora)]

    assert statuses == [404, 204, 404]
    assert ("Dora" in repr(poll.stored)) != is_moved  # the organizer still sees a decline
    poll.schedule(**at("10:00", "11:00"))
    poll.call("DELETE", "/slot")
    assert (take_emails(), "Dora" in repr(poll.stored)) == ([], False)


def test_guest_is_told_and_joins_even_if_nobody_else_gets_emails(api_request, ann, take_emails):
    poll = Poll(api_request, ann)
    subscribe(poll.id, Subscription(BENS_ADDRESS, poll.stored.get_participant("Ben").key_digest, 0, "de"))
    poll.schedule()
    decline(poll, open_browser(BEN), "Ben")
    take_emails()

    poll.schedule(**LATER)

    [email] = take_emails(BENS_ADDRESS)
    assert "ohne dich" in get_text(email).lower()
    assert WITHOUT in read_text(open_browser(BEN).get(poll.path))
    page = open_browser().post(get_link(email), {"attend": "Ben"})
    assert "You are attending again." in read_text(page)
    [interval] = api_request("GET", f"/events/{poll.id}/people/Ben", BEN).json()["intervals"]
    assert (interval["start"], interval["end"]) == ("11:00", "12:00")


@both_answers
@pytest.mark.usefixtures("declined")
def test_organizer_sees_the_email_of_a_namesake_who_has_declined_with_her_week(poll, answer):
    assert DORA not in read_text(open_browser(poll.key).get(poll.path))

    poll.call("PUT", "/people/Dora (2)", {"intervals": []})

    assert (f"Dora {DORA} Declined" in read_text(open_browser(poll.key).get(poll.path))) == (answer == "week")
    assert DORA not in read_text(open_browser(BEN).get(poll.path))


def test_decline_and_move_within_seconds_are_one_email_with_the_new_time(poll, phone, take_emails):
    decline(poll, phone)
    poll.schedule(**LATER)

    [email] = take_emails()

    assert email.get_body(("calendar",)).get_param("method") == "CANCEL"
    assert "11:00" in get_text(email)


def test_organizer_is_asked_to_tell_someone_who_has_unsubscribed(poll, phone, declined, take_emails):
    for name in ("Ben", "Cleo"):
        subscribe(poll.id, Subscription(BENS_ADDRESS, poll.stored.get_participant(name).key_digest, 0, "en"))
    poll.schedule(**LATER)
    assert "Tell everyone" not in read_text(open_browser(poll.key).get(poll.path))

    open_browser().post(declined)

    assert take_emails() == []
    assert "Tell everyone" in read_text(open_browser(poll.key).get(poll.path))
    assert WITHOUT in read_text(phone.get(poll.path))


@pytest.mark.usefixtures("declined")
def test_notice_follows_a_changed_email_and_is_not_repeated(poll, take_emails):
    poll.schedule(**LATER)
    take_emails()

    assert commands.call("change_email", DORA, "new@example.org").code == 0

    assert take_emails("new@example.org") == []
    poll.schedule(**at("10:00", "11:00"))
    assert [email["Subject"] for email in take_emails("new@example.org")] == [SUBJECT]


@pytest.mark.usefixtures("declined")
def test_she_is_required_again_once_she_joins(poll, phone):
    phone.post(f"{poll.path}/people", {"rejoin": "Dora"})
    poll.call("PATCH", "", {"required_people": ["Dora"]})
    decline(poll, phone)
    poll.schedule(**LATER)

    press(phone, phone.get(poll.path), "I can come")

    assert poll.stored.event.required_names == ("dora",)


@pytest.mark.usefixtures("declined")
def test_full_poll_has_no_place_for_her(poll, phone):
    poll.schedule(**LATER)
    ben = poll.stored.get_participant("Ben")
    guests = {f"guest {number}": replace(ben, name=f"Guest {number}") for number in range(MAX_PARTICIPANTS)}
    store.update(poll.id, lambda aggregate: replace(aggregate, participants=guests))

    page = phone.post(f"{poll.path}/people", {"attend": "Dora"})

    assert (page.status_code, len(poll.stored.participants)) == (409, MAX_PARTICIPANTS)


# Reopening


@with_week
@pytest.mark.usefixtures("declined")
def test_week_stays_out_of_a_reopened_poll_and_she_is_told_its_next_time(api_request, poll, phone, take_emails):
    poll.call("DELETE", "/slot")

    assert "Dora" not in api_request("POST", "/events/query", None, {"event": poll.id, **LATER}).text
    for browser in (phone, open_browser(poll.key)):
        assert UNCONFIRMED not in read_text(browser.get(poll.path))
    assert take_emails() == []

    poll.schedule(**LATER)

    assert ([email["Subject"] for email in take_emails()], get_reserved(poll)) == ([SUBJECT], [])
    press(phone, phone.get(poll.path), "I can come")
    assert get_reserved(poll) == ["07 11:00-12:00"]


@with_week
@pytest.mark.usefixtures("declined")
def test_notice_does_not_call_the_declined_time_new(poll, take_emails):
    poll.call("DELETE", "/slot")
    poll.schedule()

    [email] = take_emails()

    assert "This meeting takes place without you." in get_text(email)
    assert "new time" not in get_text(email)


@both_answers
def test_her_link_says_that_the_time_was_canceled(poll, declined):
    poll.schedule(**LATER)
    assert "canceled." not in read_text(open_browser().get(declined)).split("If you unsubscribe")[0]

    poll.call("DELETE", "/slot")

    assert re.search("The scheduled time was canceled. Previously: .*11:00", read_text(open_browser().get(declined)))


@with_week
@pytest.mark.usefixtures("declined")
def test_guest_cannot_take_the_name_of_her_week(api_request, poll, take_emails):
    poll.call("DELETE", "/slot")
    before = poll.stored

    assert api_request("PUT", f"/events/{poll.id}/people/dora", None, {"intervals": []}).status_code == 403
    for browser in (open_browser(), open_browser(BEN)):
        form = read_form(browser.get(poll.path)) | {"name": "Dora", "free": "monday.11", "sure": "renamed"}
        assert "Dora has answered already. If that is you, log in" in read_text(browser.post(poll.path, form))

    assert poll.stored == before
    poll.schedule(**LATER)
    assert [email["Subject"] for email in take_emails()] == [SUBJECT]


@with_week
@pytest.mark.parametrize("name", ["Dora", "D."])
@pytest.mark.usefixtures("declined")
def test_her_week_does_not_outlast_a_new_answer_that_she_removes(poll, phone, take_emails, name):
    poll.call("DELETE", "/slot")
    save(phone, poll.path, free="monday.11", name=name, sure="renamed")
    decline(poll, phone, name)

    poll.schedule(**LATER)

    assert (take_emails(), poll.stored.event.absent_records) == ([], ())


@with_week
@pytest.mark.usefixtures("declined")
def test_she_can_delete_her_week_from_a_reopened_poll(poll, dora):
    poll.call("DELETE", "/slot")

    poll.call("DELETE", "/people/Dora", key=dora)

    assert "Dora" not in repr(poll.stored)


@with_week
@pytest.mark.parametrize("new_name", ["", "Dora", "D."])
def test_she_is_required_again_after_a_reopening(poll, phone, new_name):
    poll.call("PATCH", "", {"required_people": ["Dora"]})
    decline(poll, phone)
    poll.call("DELETE", "/slot")

    if new_name:
        save(phone, poll.path, free="monday.11", name=new_name, sure="renamed")
    else:
        poll.schedule(**LATER)
        press(phone, phone.get(poll.path), "I can come")

    assert poll.stored.event.required_names == (new_name.lower() or "dora",)


@with_week
@pytest.mark.parametrize("fields", [{"week": DORA}, {"free": "monday.11"}, {"free": "monday.11", "name": "D."}])
@pytest.mark.usefixtures("declined")
def test_new_answer_to_a_reopened_poll_replaces_her_week(poll, phone, take_emails, fields):
    poll.call("DELETE", "/slot")
    assert read_form(phone.get(poll.path))["before"] == [""]

    save(phone, poll.path, **fields, sure="renamed")
    poll.schedule(**LATER)

    assert (get_reserved(poll), poll.stored.event.absent_records) == (["07 11:00-12:00"], ())
    assert [bool(email.get_body(("calendar",))) for email in take_emails()] == [True]


@both_answers
@pytest.mark.parametrize("is_reopened", [False, True])
def test_answer_that_she_has_deleted_stays_deleted(poll, phone, dora, take_emails, is_reopened):
    decline(poll, phone)
    phone.post(f"{poll.path}/people", {"rejoin": "Dora"})
    poll.call("DELETE", "/people/Dora", key=dora)
    take_emails()

    if is_reopened:
        poll.call("DELETE", "/slot")
    poll.schedule(**LATER)

    assert (take_emails(), get_reserved(poll)) == ([], [])
    assert phone.post(f"{poll.path}/people", {"attend": "Dora"}).status_code == 404
    assert ("Dora" in repr(poll.stored)) != is_reopened


@with_week
@pytest.mark.parametrize(
    ("form", "warning"),
    [
        ({"drop": "1"}, "Dora has declined. They can join at a new time"),
        ({"begin": "2030-01-07T11:00"}, "Dora has declined. They can join at a new time"),
        (
            {"begin": "2030-01-07T09:30"},
            "Dora has declined, and won’t get an email. They will still count as declined.",
        ),
    ],
)
@pytest.mark.usefixtures("declined")
def test_confirmation_says_what_becomes_of_her(poll, form, warning):
    assert warning in read_text(open_browser(poll.key).post(f"{poll.path}/slot", form | {"timezone": "UTC"}))
