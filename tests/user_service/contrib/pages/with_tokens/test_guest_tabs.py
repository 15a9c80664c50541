"""With a guest's key, a poll's tab is the guest's. The login still authorizes what only its user can do."""

import re
import threading
from urllib.parse import urlsplit

import pytest
from cryptography.fernet import Fernet

from common.domain.week import day_from_range
from tests.support.access.tokens import ANN
from tests.support.mail.mail_server import MailServer
from tests.support.pages.event_pages import extract_link_path
from tests.support.pages.page_polls import (
    BEN,
    CLEO,
    KEY_COOKIES,
    SLOT,
    STATES,
    Poll,
    get_poll_fields,
    open_browser,
    press,
    read_text,
)
from tests.support.pages.parsing import read_form, read_markup
from user_service.contrib.events.services.events import renew_organizer_key
from user_service.contrib.notifications.services.subscriptions import subscribe
from user_service.contrib.notifications.tasks import send_due
from user_service.contrib.notifications.tokens import Subscription

DORA, OTHER_KEY, NINE = "dora@example.org", "a" * 24, "2030-01-07.09"

with_and_without_scripts = pytest.mark.parametrize("tab", [{}, {"as": "Ben"}], ids=["no scripts", "scripts"])


@pytest.fixture(autouse=True)
def mail_server(settings):
    with MailServer() as server:
        settings.MAIL_URL, settings.CALENDAR_KEYS = urlsplit(server.url), [Fernet.generate_key().decode()]
        settings.MAIL_FROM = "meetings@example.org"
        yield server


@pytest.fixture
def dora(create_user, create_token):
    create_user(DORA, name="Dora")
    return create_token(DORA)


@pytest.fixture
def poll(request, api_request, ann, dora, time_machine):
    """Dora has also answered, with her week, and has subscribed."""
    state = getattr(request, "param", "open")
    poll = Poll(api_request, ann, **get_poll_fields(state))
    poll.call("PUT", "/people/Dora", {"email": DORA}, key=dora)
    subscribe_participant(poll, "Dora", DORA)
    poll.advance_to(state, time_machine)
    if state == "all declined":
        poll.decline("Dora", dora)
    return poll


def subscribe_participant(poll, name, email):
    digest = poll.stored.get_participant(name).key_digest
    subscribe(poll.id, Subscription(email=email, participant_digest=digest, answer_count=0, language="en"))


def read_controls(page):
    """Return the forms, fields, buttons and links, except for what a login adds: switching, and claiming."""
    main = read_markup(page).partition("<main")[2].partition("</main>")[0]
    tags = re.findall(r"<(?:form|input|button|a|summary)\b[^>]*>[^<]*", main)
    of_login = 'csrf|I’m (the|Dora)|id="visitor"|Use my week|This is my answer'
    return [tag.strip() for tag in tags if not re.search(of_login, tag)]


@pytest.mark.parametrize("login", [ANN, DORA])
@pytest.mark.parametrize("poll", STATES, indirect=True)
def test_guest_has_the_same_controls_whoever_is_logged_in(poll, login, create_token):
    expected, token = read_controls(open_browser(BEN).get(poll.path)), create_token(login)

    assert f"#{BEN}" in str(expected)
    assert read_controls(open_browser(BEN, token=token).get(poll.path)) == expected
    assert read_controls(open_browser("", BEN, token=token).get(f"{poll.path}?as=Ben")) == expected


def test_organizer_with_a_key_can_subscribe_under_the_login_of_a_subscriber(poll, dora):
    assert "Email me about this poll" in read_text(open_browser(poll.key, token=dora).get(poll.path))
    assert "Email me" not in read_text(open_browser(token=dora).get(poll.path))


@with_and_without_scripts
def test_guest_declines_under_the_login_of_the_organizer(poll, ann, tab):
    poll.schedule()
    browser = open_browser(BEN, token=ann)

    page = press(browser, browser.post(f"{poll.path}/people", {"remove": "Ben"} | tab), "Decline")

    assert "You declined this meeting." in read_text(page)
    assert list(poll.stored.absent_participants) == ["ben"]


@pytest.mark.parametrize("poll", ["a series"], indirect=True)
def test_guest_declines_a_date_only_for_themselves_and_sees_no_other_decline(poll, ann):
    open_browser(CLEO).post(f"{poll.path}/absences", {"person": "Cleo", "miss": "2030-01-21"})
    browser = open_browser(BEN, token=ann)

    page = browser.post(f"{poll.path}/absences", {"person": "Ben", "miss": "2030-01-14"}, follow=True)

    assert "Cancel this date" not in read_text(page)
    assert read_text(page).count("Not attending") == 1
    assert re.findall(r"EXDATE.*:(\d{8})", browser.get(f"{poll.path}/calendar").text) == ["20300114"]
    assert "Not attending: Cleo" in read_text(press(browser, page, "I’m the organizer"))


@with_and_without_scripts
def test_login_of_the_organizer_still_edits_and_schedules_the_poll(poll, ann, tab):
    browser = open_browser(BEN, token=ann)

    browser.post(f"{poll.path}/change", read_form(browser.get(f"{poll.path}/change", tab)) | {"title": "Tea"} | tab)
    browser.post(f"{poll.path}/people", {"required": "Dora"} | tab)
    browser.post(f"{poll.path}/slot", {"begin": "2030-01-07T11:00", "timezone": "UTC", "sure": "agree"} | tab)

    event = poll.stored.event
    assert (event.title, event.required_names, len(event.meetings)) == ("Tea", ("dora",), 1)


@with_and_without_scripts
@pytest.mark.parametrize(("query", "name"), [("", "Cleo"), ("?person=Cleo", "Cleo"), ("?person=Ben", "Ben")])
def test_removal_by_the_organizer_is_no_decline(poll, ann, tab, query, name):
    poll.schedule()
    browser, url = open_browser(BEN, token=ann), f"{poll.path}/people{query}"

    confirmation = browser.post(url, {"remove": name} | tab)
    browser.post(url, read_form(confirmation))

    assert f"Remove {name}?" in read_text(confirmation)
    assert (poll.stored.get_participant(name), poll.stored.absent_participants) == (None, {})


@with_and_without_scripts
@pytest.mark.parametrize(
    ("login", "person", "name"), [(ANN, "Cleo", "Cleo"), (ANN, "", "Eve"), (ANN, "Eve", "Eve"), (DORA, "Dora", "Dora")]
)
def test_login_edits_another_answer_and_never_that_of_the_guest(poll, create_token, tab, login, person, name):
    browser, ben = open_browser(BEN, token=create_token(login)), poll.stored.participants["ben"]
    form = read_form(browser.get(poll.path, {"person": person} | tab))

    response = browser.post(f"{poll.path}?person={person}", form | {"name": name, "free": NINE} | tab)

    assert response.status_code == 302
    assert poll.stored.get_participant(name).marks.hours == {"2030-01-07": day_from_range(9 * 4, 10 * 4)}
    assert poll.stored.get_participant("Ben") == ben


def test_another_login_neither_takes_the_tab_nor_manages_the_poll(poll, dora):
    browser = open_browser(BEN, token=dora)

    assert read_form(browser.get(f"{poll.path}?person=Cleo"))["before"] == ["Ben"]
    assert browser.get(f"{poll.path}/change").status_code == 403
    assert browser.post(f"{poll.path}/people", {"remove": "Cleo", "sure": "remove"}).status_code == 403
    assert "When can Dora come?" in read_text(open_browser(poll.key, token=dora).get(f"{poll.path}?person=Dora"))


def test_tab_of_a_guest_removes_the_key_of_the_logged_in_organizer(poll, ann):
    browser = open_browser(BEN, poll.key, token=ann)

    browser.get(poll.path)

    assert [browser.cookies[name].value for name in KEY_COOKIES] == [BEN, ""]


@pytest.mark.parametrize("button", ["I’m the organizer", "Use my week"])
def test_organizer_who_has_answered_before_logging_in_reaches_her_controls(poll, ann, button):
    poll.answer("Ann", OTHER_KEY)
    browser = open_browser(OTHER_KEY, token=ann)
    page = browser.get(poll.path)
    assert button in read_text(page)

    if button == "Use my week":
        page = browser.post(poll.path, read_form(page) | {"week": ANN}, follow=True)
    else:
        page = press(browser, page, button)

    assert "Edit poll" in read_text(page)


@pytest.mark.parametrize("was_open", [False, True])
def test_form_for_a_removed_participant_saves_no_answer_of_the_organizer(poll, ann, was_open):
    poll.answer("Ann", poll.key)
    browser, url = open_browser(BEN, token=ann), f"{poll.path}?person=Cleo"
    open_page = browser.get(url)
    poll.call("DELETE", "/people/Cleo")
    form = read_form(open_page if was_open else browser.get(url)) | {"name": "Cleo", "free": NINE}

    statuses = [browser.post(url, form).status_code for _ in range(2)]

    assert statuses == [302, 302]
    assert list(poll.stored.participants) == ["ann", "ben", "cleo", "dora"]
    assert not poll.stored.event.is_organized_by(poll.stored.participants["cleo"])


@pytest.mark.parametrize("is_open", [False, True])
def test_email_form_names_its_person_and_stays_with_them(poll, settings, is_open):
    settings.IS_OPEN = is_open
    poll.answer("<i>Eve", OTHER_KEY)
    poll.answer("Dan", poll.key)  # he has typed into the organizer's form
    guest, organizer = (open_browser(key).get(poll.path) for key in (OTHER_KEY, poll.key))

    assert "These emails are for <i>Eve. Your email" in read_text(guest)
    assert "These emails are for the organizer. Your email" in read_text(organizer)
    assert [set(read_form(page)["as"]) for page in (guest, organizer)] == [{"<i>Eve"}, {""}]


def test_email_form_warns_of_replacing_an_address_without_showing_it(poll):
    subscribe_participant(poll, "Ben", "ben@example.org")

    page = open_browser(BEN).get(poll.path)

    assert "These emails are for Ben. A new address replaces the previous one." in read_text(page)
    assert "ben@example.org" not in page.text


@pytest.mark.parametrize("login", [ANN, DORA])
def test_guest_who_removes_their_answer_gets_a_blank_form_instead_of_that_of_the_login(poll, create_token, login):
    browser = open_browser(BEN, token=create_token(login))

    page = press(browser, press(browser, browser.get(poll.path), "Remove my answer"), "Remove my answer")

    assert read_form(page)["before"] == [""]
    assert "Edit poll" not in read_text(page)


def test_open_form_of_the_organizer_stays_hers_after_a_switch(poll, settings):
    settings.MAIL_URL = None  # `read_form` would include the fields of the email form
    browser = open_browser(poll.key)
    form = read_form(browser.get(poll.path))
    browser.post(f"{poll.path}/key")

    browser.post(poll.path, form | {"name": "Ann"})

    assert poll.stored.event.is_organized_by(poll.stored.participants["ann"])


def test_guest_subscribes_as_a_participant_under_the_login_of_the_organizer(poll, ann, mail_server):
    browser = open_browser(BEN, token=ann)
    browser.post(f"{poll.path}/mail", {"email": "ben@example.org"})
    send_due(threading.Event())
    [opt_in] = mail_server.take()

    browser.post(extract_link_path(opt_in.get_body(("plain",)).get_content()))

    assert poll.stored.participants["ben"].notification_email == "ben@example.org"
    assert not poll.stored.event.subscribers


def test_blank_form_of_a_guest_stays_theirs_when_the_organizer_logs_in(poll, ann):
    form = read_form(open_browser(OTHER_KEY).get(poll.path))

    page = open_browser(OTHER_KEY, token=ann).post(poll.path, form | {"name": "Eve"}, follow=True)

    assert "Eve (you)" in read_text(page)
    assert "Edit poll" not in read_text(page)


def test_organizer_with_a_key_keeps_her_tab_after_a_removal_under_another_login(poll, dora):
    browser = open_browser(poll.key, token=dora)

    page = press(browser, browser.post(f"{poll.path}/people", {"remove": "Ben"}), "Remove Ben")

    assert "Edit poll" in read_text(page)


@pytest.mark.parametrize("poll", ["a series"], indirect=True)
def test_calendar_file_of_an_organizer_with_a_key_has_the_dates_that_the_login_has_declined(poll, dora):
    open_browser(token=dora).post(f"{poll.path}/absences", {"person": "Dora", "miss": "2030-01-14"})

    files = [open_browser(key, token=dora).get(f"{poll.path}/calendar").text for key in ("", poll.key)]

    assert ["EXDATE" in file for file in files] == [True, False]


def test_login_still_identifies_the_attendee_of_a_booking_beside_a_key(api_request, ann, dora):
    url = f"/event/book?attendees={DORA}&start={SLOT['start']}&end={SLOT['end']}"
    path = open_browser(token=ann).post(url, {"key": OTHER_KEY})["Location"]
    event_id = path.removeprefix("/event/")
    key = renew_organizer_key(event_id)
    api_request("DELETE", f"/events/{event_id}/people/Ann", key)

    assert "Dora (you)" in read_text(open_browser(key, token=dora).get(path))


@pytest.mark.parametrize("button", ["I’m the organizer", "I’m Ann"])
@pytest.mark.parametrize("poll", STATES, indirect=True)
def test_switch_to_the_logged_in_organizer_is_at_the_top_and_only_there(poll, create_token, button):
    if button == "I’m Ann":
        poll.answer("Ann", poll.key)
    browser = open_browser(BEN, token=create_token(ANN))

    page = browser.get(poll.path)

    assert button in read_markup(page).partition('id="group"')[0].partition('id="answer"')[0]
    assert "Not Ben?" in read_text(page)
    assert "Edit poll" in read_text(press(browser, page, button))


def test_other_switches_stay_in_the_answer_form(poll, dora):
    form = read_markup(open_browser(BEN, poll.key, token=dora).get(poll.path)).partition('id="answer"')[2]

    assert re.findall("I’m (the organizer|Dora)", form) == ["the organizer", "Dora"]
