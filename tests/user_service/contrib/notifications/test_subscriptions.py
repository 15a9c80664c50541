"""Mail about events, for people who want it."""

import re
from datetime import UTC, datetime
from typing import Any

import pytest
from django.test import Client
from icalendar import Calendar

from tests.support.pages import read_form
from tests.user_service.contrib.visits import DAY, confirm, create, save
from user_service.contrib.events.models import MAX_PARTICIPANTS
from user_service.contrib.notifications import store as mail

EVE = "eve@example.org"
GERMAN = {"Accept-Language": "de"}


def ask(browser: Client, path: str, email: str = EVE, **more: Any) -> Any:
    return browser.post(f"{path}/mail", {"email": email, **more}, headers=GERMAN)


def find_path(text: str) -> str:
    """Return the path of our link to this form in a mail."""
    found = re.search(r"http://localhost:8001(/event/\S+/mail\S+)", text)
    assert found, text
    return found[1]


def subscribe(browser: Client, path: str, take: Any, email: str = EVE, **more: Any) -> None:
    assert ask(browser, path, email, **more).status_code == 200
    [(_, text)] = take()
    assert Client().post(find_path(text)).status_code == 200


def agree(browser: Client, path: str, time: str) -> None:
    values = {"begin": f"{DAY}T{time}", "timezone": "Europe/Berlin", "sure": "agree"}
    answer = browser.post(f"{path}/slot", read_form(browser.get(path)) | values)
    if answer.status_code == 200:  # a question: another time was agreed before
        answer = browser.post(f"{path}/slot", read_form(answer))
    assert answer.status_code == 302


@pytest.mark.long
def test_owner_of_a_mailbox_decides_in_another_browser(organizer: Client, guest: Client, take: Any, call: Any) -> None:
    path = create(organizer, title="Buy pills")
    save(guest, path, "Cheap Charly", f"{DAY} 9")
    ask(guest, path)

    [(question, text)] = take()

    assert (question["To"], question["Subject"]) == (EVE, "E-Mails von W2Meet?")
    assert not re.search("pills|Charly", question.as_string())
    before = call("GET", path.replace("event", "events"))["ETag"]
    assert EVE in Client().get(find_path(text)).content.decode()
    assert call("GET", path.replace("event", "events"))["ETag"] == before, "programs that look for viruses open links"
    agree(organizer, path, "09:00")
    assert take() == []
    assert Client().post(find_path(text)).status_code == 200
    assert [each["To"] for each, _ in take()] == [EVE]


def test_button_in_the_first_mail_lets_another_device_in(organizer: Client, guest: Client, take: Any) -> None:
    path = create(organizer)
    save(guest, path, "Ben", f"{DAY}.09")
    ask(guest, path)
    [(_, text)] = take()
    laptop = Client()
    save(laptop, path, "Cleo", f"{DAY}.10")

    laptop.get(find_path(text))
    assert read_form(laptop.get(path))["before"] == ["Cleo"], "opening the link is not enough"
    laptop.post(find_path(text))

    assert read_form(laptop.get(path))["before"] == ["Ben"]
    assert "I’m Cleo" in laptop.get(path).content.decode()
    save(laptop, path, "Ben", f"{DAY}.11")
    assert read_form(guest.get(path))["shown"] == [f"{DAY}.11"]


def test_mail_is_in_the_language_of_the_page_and_has_a_link_that_ends_it(
    organizer: Client, guest: Client, take: Any
) -> None:
    path = create(organizer, title="Mittagessen")
    save(guest, path, "Eve", f"{DAY} 9")
    subscribe(guest, path, take)
    agree(organizer, path, "09:00")

    [(found, text)] = take()

    weekday = ["Mo", "Di", "Mi", "Do", "Fr", "Sa", "So"][DAY.weekday()]
    assert text.startswith(f"{weekday}"), text
    assert "09:00 bis 10:00 (Europe/Berlin)" in text
    assert "E-Mails abbestellen?" in text
    [event] = Calendar.from_ical(found.get_body(("calendar",)).get_content()).events
    assert "mail?stop" not in str(event["DESCRIPTION"]), "whoever sees the calendar could end the mail"
    end = find_path(text)
    assert found["List-Unsubscribe"] == f"<http://localhost:8001{end}>"
    assert found["List-Unsubscribe-Post"] == "List-Unsubscribe=One-Click"
    assert Client().get(end).status_code == 200
    assert Client().post(end.replace("stop=", "token=")).status_code == 404, "this link only ends the mail"
    agree(organizer, path, "10:00")
    assert len(take()) == 1
    for _ in range(2):
        assert Client(enforce_csrf_checks=True).post(end, {"List-Unsubscribe": "One-Click"}).status_code == 200
    agree(organizer, path, "11:00")
    confirm(organizer, f"{path}/change", delete="1")
    assert take() == []


def test_guest_who_removes_the_answer_loses_the_meeting_and_gets_no_more_mail(
    organizer: Client, guest: Client, take: Any
) -> None:
    path = create(organizer)
    save(guest, path, "Eve", f"{DAY} 9")
    subscribe(guest, path, take)
    agree(organizer, path, "09:00")
    assert len(take()) == 1

    confirm(guest, f"{path}/people", remove="Eve")

    [(found, _)] = take()
    assert (found["To"], found.get_body(("calendar",)).get_param("method")) == (EVE, "CANCEL")
    agree(organizer, path, "10:00")
    assert take() == []


def test_organizer_hears_once_that_so_many_have_answered(organizer: Client, guest: Client, take: Any) -> None:
    path = create(organizer, title="Lunch")
    subscribe(organizer, path, take, count="2")
    save(organizer, path, "Ann", f"{DAY} 9")
    assert take() == []
    save(guest, path, "Ben", f"{DAY} 9")

    [(found, text)] = take()

    assert (found["Subject"], text.splitlines()[0]) == ("Lunch", "2 Personen haben geantwortet")
    save(Client(), path, "Cleo", f"{DAY} 9")
    assert take() == []


@pytest.mark.long
def test_strangers_are_asked_rarely(guest: Client, take: Any) -> None:
    browsers = [Client() for _ in range(6)]
    paths = [create(browser) for browser in browsers]
    assert ask(guest, paths[0]).status_code == 302, "only people who have answered can ask"
    assert take() == []
    for _ in range(2):
        for browser, path in zip(browsers[:5], paths, strict=False):
            assert ask(browser, path).status_code == 200
    assert len(take()) == 5
    assert 429 in (ask(browsers[5], paths[5]).status_code for _ in range(50)), "ten in a minute"


@pytest.mark.long
def test_sixth_question_of_a_day_is_not_sent(take: Any) -> None:
    for _ in range(6):
        browser = Client()
        ask(browser, create(browser))

    assert len(take()) == 5


def test_bad_input_is_refused(organizer: Client, take: Any) -> None:
    path = create(organizer)

    assert ask(organizer, path, "no email").status_code == 400
    assert ask(organizer, path, count=str(MAX_PARTICIPANTS + 1)).status_code == 409
    for link in ("token=x", "stop="):
        assert organizer.get(f"{path}/mail?{link}").status_code == 404
        assert organizer.post(f"{path}/mail?{link}").status_code == 404
    assert take() == []


def test_refused_question_is_forgotten(organizer: Client, mail_server: Any, take: Any, time_machine: Any) -> None:
    """People mistype addresses. That must not lead to an alert, which comes after an hour."""
    mail_server.answers["rcpt"] = "550 nobody"
    path = create(organizer)
    ask(organizer, path)
    time_machine.move_to(datetime.now(UTC))
    for minutes in (0, 1, 2, 4, 8, 43):
        time_machine.shift(60 * minutes + 1)
        assert take() == []

    assert mail.count_queued_events() == 0
    assert mail.fetch_told(path.rpartition("/")[2]) == {}
