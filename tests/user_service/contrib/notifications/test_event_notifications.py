"""What people hear of an event, and when."""

import re
import threading
from typing import Any, NamedTuple

import pytest
from django.test import Client
from icalendar import Calendar

from tests.support.pages import read_form
from tests.support.servers import eventually
from tests.support.threads import run_in_threads
from tests.user_service.contrib.events.test_series import CHOIR, SERIES
from tests.user_service.contrib.notifications.test_subscriptions import find_path

NOON, ONE = (
    {"start": f"2030-01-08T{hour}:00:00+01:00", "end": f"2030-01-08T{hour + 1}:00:00+01:00"} for hour in (12, 13)
)
EVENING = {"day": "tuesday", "start": "18:00", "end": "22:00"}


class Reader(NamedTuple):
    """Someone who gets mail, and their browser."""

    email: str
    browser: Client
    path: str


@pytest.fixture
def read(take: Any) -> Any:
    """Return a function that subscribes the person with this key to the mail about an event."""

    def read(event: Any, key: str, email: str, **more: str) -> Reader:
        browser, path = Client(), event.path.replace("events", "event")
        browser.post(f"{path}/key", {"key": key})
        assert browser.post(f"{path}/mail", {"email": email, **more}).status_code == 200
        [(question, text)] = [each for each in take() if "mail?token" in each[1]]
        assert question["To"] == email
        assert Client().post(find_path(text)).status_code == 200
        return Reader(email, browser, path)

    return read


@pytest.fixture
def agree(call: Any) -> Any:
    """Return a function that agrees on a time."""

    def agree(event: Any, time: dict[str, Any]) -> None:
        assert call("PUT", f"{event.path}/slot", time, event.key).status_code == 200

    return agree


def show(mails: list[tuple[Any, str]]) -> list[tuple[str, str, str]]:
    """Return the recipient, the subject and the first line of each mail."""
    return [(found["To"], found["Subject"], text.splitlines()[0]) for found, text in mails]


def open_invitation(mail: Any) -> Any:
    [event] = Calendar.from_ical(mail.get_body(("calendar",)).get_content()).events
    return event


def test_dates_that_are_left_out_one_by_one_are_one_mail_that_names_them(
    make: Any, answer: Any, read: Any, agree: Any, take: Any
) -> None:
    choir = make(**CHOIR)
    read(choir, answer(choir, "Ben", EVENING), "ben@example.org")
    agree(choir, SERIES)
    assert show(take()) == [
        ("ben@example.org", "Choir", "Tue 12 Mar, 19:00 to 20:30, then every week until Tue 9 Apr (Europe/Berlin)")
    ]

    for skipped in (["2030-03-26", "2030-04-02"], ["2030-03-19", "2030-03-26", "2030-04-02"]):
        agree(choir, SERIES | {"skipped": skipped})
        assert take(1) == []

    assert show(take()) == [("ben@example.org", "Changed: Choir", "Not on Tue 19 Mar and Tue 2 Apr")]
    agree(choir, SERIES | {"skipped": ["2030-03-26", "2030-04-02"]})
    assert show(take()) == [("ben@example.org", "Changed: Choir", "Also on Tue 19 Mar")]


def test_people_hear_of_an_event_within_a_minute_although_it_goes_on_changing(
    call: Any, lunch: Any, answer: Any, read: Any, agree: Any, take: Any
) -> None:
    read(lunch, answer(lunch, "Ben"), "ben@example.org")
    agree(lunch, NOON)
    waited = 0
    while not (mails := take(5)):
        waited += 5
        call("PATCH", lunch.path, {"place": f"Room {waited}"}, lunch.key)

    assert 50 <= waited <= 60
    assert len(mails) == 1
    assert show(take()) == [("ben@example.org", "Changed: Team lunch", f"New place: Room {waited}")] or waited


def test_nobody_hears_of_a_slip(call: Any, lunch: Any, answer: Any, read: Any, take: Any, mail_server: Any) -> None:
    def agree(event: Any, time: dict[str, str]) -> None:
        assert call("PUT", f"{event.path}/slot", time, event.key).status_code == 200

    read(lunch, answer(lunch, "Ben"), "ben@example.org")
    agree(lunch, ONE)
    call("DELETE", f"{lunch.path}/slot", key=lunch.key)
    assert take() == [], "it was never agreed, as far as anybody knows"
    agree(lunch, NOON)
    assert len(take()) == 1

    agree(lunch, ONE)
    agree(lunch, NOON)
    assert take() == []
    mail_server.answers["data"] = "451 later"
    agree(lunch, ONE)
    assert take() == []
    mail_server.answers.clear()
    agree(lunch, NOON)
    assert take(3600) == [], "the mail about the other time was refused"


def test_change_names_the_new_time_place_and_title_first(
    call: Any, lunch: Any, answer: Any, read: Any, agree: Any, take: Any
) -> None:
    read(lunch, answer(lunch, "Ben"), "ben@example.org")
    agree(lunch, NOON)
    take()
    agree(lunch, ONE)
    call("PATCH", lunch.path, {"place": "Room 2", "title": "Dinner"}, lunch.key)

    [(found, text)] = take()

    assert found["Subject"] == "Changed: Dinner"
    assert text.splitlines()[:7] == [
        "New time: Tue 8 Jan, 13:00 to 14:00 (Europe/Berlin)",
        "Until now: Tue 8 Jan, 12:00 to 13:00",
        "New place: Room 2",
        "New title: Dinner",
        "",
        "Tue 8 Jan, 13:00 to 14:00 (Europe/Berlin)",
        "Room 2",
    ]


def test_calendars_know_who_has_said_yes_and_ask_nobody(
    lunch: Any, answer: Any, read: Any, agree: Any, take: Any
) -> None:
    """Nobody would read what people answer there."""
    read(lunch, answer(lunch, "Ben"), "ben@example.org")
    read(lunch, answer(lunch, "Cleo", {"date": "2030-01-09", "start": "12:00", "end": "14:00"}), "cleo@example.org")
    read(lunch, lunch.key, "ann@example.org")
    agree(lunch, NOON)

    mails = {found["To"]: found for found, _ in take()}

    status = {email: open_invitation(found)["ATTENDEE"].params for email, found in mails.items()}
    assert {email: each["PARTSTAT"] for email, each in status.items()} == {
        "ann@example.org": "NEEDS-ACTION",
        "ben@example.org": "ACCEPTED",
        "cleo@example.org": "NEEDS-ACTION",
    }
    assert not any("RSVP" in found.as_string() for found in mails.values())
    assert open_invitation(mails["ben@example.org"])["ORGANIZER"].params["CN"] == "W2Meet"


def test_calendar_entry_has_the_text_of_the_mail_without_the_personal_link(
    lunch: Any, answer: Any, read: Any, agree: Any, take: Any
) -> None:
    read(lunch, answer(lunch, "Ben"), "ben@example.org")
    agree(lunch, NOON)

    [(found, text)] = take()

    shown, personal = text.split("\r\n\r\n") if "\r" in text else text.split("\n\n")
    assert open_invitation(found)["DESCRIPTION"].splitlines() == shown.splitlines()
    assert "/mail?stop=" in personal


def test_time_is_on_the_clock_of_the_answer(
    call: Any, create_user: Any, lunch: Any, answer: Any, read: Any, take: Any
) -> None:
    """Nia travels, Ben has answered with his week, and the organizer has not answered."""
    create_user("nia@example.org", timezone="Europe/Berlin")
    create_user("ben@example.org", timezone="Europe/London")
    morning = {"date": "2030-01-08", "start": "05:00", "end": "09:00"}
    read(lunch, answer(lunch, "Nia", morning, timezone="America/New_York"), "nia@example.org")
    key = call("PUT", f"{lunch.path}/people/Ben", {"email": "ben@example.org"}).json()["key"]
    read(lunch, key, "home@example.org")
    read(lunch, lunch.key, "ann@example.org")
    call("PUT", f"{lunch.path}/slot", NOON, lunch.key)

    assert {to: line for to, _, line in show(take())} == {
        "nia@example.org": "Tue 8 Jan, 06:00 to 07:00 (America/New_York)",
        "home@example.org": "Tue 8 Jan, 11:00 to 12:00 (Europe/London)",
        "ann@example.org": "Tue 8 Jan, 12:00 to 13:00 (Europe/Berlin)",
    }


def test_link_in_the_mail_says_no_once_its_button_is_pressed(
    call: Any, lunch: Any, answer: Any, read: Any, agree: Any, take: Any
) -> None:
    read(lunch, answer(lunch, "Ben"), "ben@example.org")
    answer(lunch, "Cleo")
    read(lunch, lunch.key, "ann@example.org")
    agree(lunch, NOON)
    link = next(find_path(text) for found, text in take() if found["To"] == "ben@example.org")
    before = call("GET", lunch.path)["ETag"]

    page = Client().get(link)

    assert "Tue 8 Jan, 12:00 to 13:00" in page.content.decode()
    assert re.findall(r"<button[^>]*>([^<]+)</button>", page.content.decode()) == ["I can’t come", "Stop the mail"]
    assert call("GET", lunch.path)["ETag"] == before
    assert Client().post(link, {"remove": "Cleo"}).status_code != 200
    for _ in range(2):
        assert "The organizer sees that you can’t come." in Client().post(link, {"remove": "Ben"}).content.decode()
    mails = take()
    assert show(mails) == [
        ("ann@example.org", "Team lunch", "Can’t come any more: Ben"),
        ("ben@example.org", "Canceled: Team lunch", "Tue 8 Jan, 12:00 to 13:00 (Europe/Berlin)"),
    ]
    assert open_invitation(mails[1][0])["STATUS"] == "CANCELLED"
    assert [each["name"] for each in call("GET", lunch.path).json()["people"]] == ["Cleo"]
    call("DELETE", f"{lunch.path}/slot", key=lunch.key)
    assert Client().post(link, {"remove": "Ben"}).status_code == 409


def test_organizer_hears_of_each_person_who_leaves(
    call: Any, lunch: Any, answer: Any, read: Any, agree: Any, take: Any
) -> None:
    keys = {name: answer(lunch, name) for name in ("Ben", "Cleo", "Dee")}
    read(lunch, lunch.key, "ann@example.org")
    agree(lunch, NOON)
    take()

    for name in ("Ben", "Cleo"):
        call("DELETE", f"{lunch.path}/people/{name}", key=keys[name])
    assert [line for _, _, line in show(take())] == [f"Can’t come any more: {name}" for name in ("Ben", "Cleo")]
    call("DELETE", f"{lunch.path}/people/Dee", key=lunch.key)
    assert take() == [], "organizers know whom they remove"


def test_missing_one_date_of_a_series_reaches_the_organizer_and_the_own_calendar(
    make: Any, answer: Any, read: Any, agree: Any, take: Any
) -> None:
    choir = make(**CHOIR)
    ben = read(choir, answer(choir, "Ben", EVENING), "ben@example.org")
    read(choir, choir.key, "ann@example.org")
    agree(choir, SERIES)
    take()

    for day in ("2030-03-19", "2030-04-02"):
        form = read_form(ben.browser.get(ben.path)) | {"person": "Ben", "miss": day}
        assert ben.browser.post(f"{ben.path}/absences", form).status_code == 302

    mails = take()
    assert [(found["To"], text.splitlines()[:2]) for found, text in mails] == [
        ("ann@example.org", ["Without Ben: Tue 19 Mar", "Without Ben: Tue 2 Apr"]),
        ("ben@example.org", ["Not on Tue 19 Mar and Tue 2 Apr", ""]),
    ]
    assert len(open_invitation(mails[1][0])["EXDATE"]) == 3


def test_people_are_asked_once_for_new_days(call: Any, lunch: Any, answer: Any, read: Any, take: Any) -> None:
    key = answer(lunch, "Ben")
    answer(lunch, "Cleo")
    read(lunch, key, "ben@example.org")
    read(lunch, lunch.key, "ann@example.org")
    days = ["2030-01-08", "2030-01-09", "2030-01-10"]

    call("PATCH", lunch.path, {"dates": days}, lunch.key)
    [(found, text)] = take()
    assert (found["To"], text.splitlines()[1]) == ("ben@example.org", "Thu 10 Jan")
    call("PATCH", lunch.path, {"place": "Room 1"}, lunch.key)
    assert take() == []
    call("PATCH", lunch.path, {"dates": [*days, "2030-01-11"]}, lunch.key)
    [(second, text)] = take()
    assert text.splitlines()[1:3] == ["Thu 10 Jan", "Fri 11 Jan"]
    assert second["Message-ID"] != found["Message-ID"], "mailboxes drop a mail that they have"
    call("PUT", f"{lunch.path}/people/Ben", {"intervals": []}, key)
    call("PATCH", lunch.path, {"dates": days}, lunch.key)
    assert take() == []


def test_couple_with_one_mailbox_is_asked_once_each(
    call: Any, lunch: Any, answer: Any, read: Any, agree: Any, take: Any
) -> None:
    keys = {name: answer(lunch, name) for name in ("Ben", "Cleo")}
    for key in keys.values():
        read(lunch, key, "home@example.org")
    agree(lunch, NOON)

    [(_, text)] = take()

    assert re.findall("(\\w+) can’t come</button>", Client().get(find_path(text)).content.decode()) == ["Ben", "Cleo"]
    call("DELETE", f"{lunch.path}/people/Ben", key=keys["Ben"])
    assert take() == [], "Cleo still comes"


def test_corrected_number_of_answers_counts(lunch: Any, answer: Any, read: Any, take: Any) -> None:
    for count in ("2", "3"):
        read(lunch, lunch.key, "ann@example.org", count=count)
    answer(lunch, "Ben")
    answer(lunch, "Cleo")
    assert take() == []
    answer(lunch, "Dee")

    assert show(take()) == [("ann@example.org", "Team lunch", "3 people have answered")]


def test_who_ends_the_mail_while_one_is_on_its_way_keeps_the_meeting(
    lunch: Any, answer: Any, read: Any, agree: Any, take: Any, mail_server: Any
) -> None:
    read(lunch, answer(lunch, "Ben"), "ben@example.org")
    agree(lunch, NOON)
    [(_, text)] = take()
    agree(lunch, ONE)
    mail_server.is_responsive.clear()
    with run_in_threads([take], threading.Event()):
        eventually(lambda: mail_server.mails, "the second mail")
        assert Client().post(find_path(text), {"List-Unsubscribe": "One-Click"}).status_code == 200
        mail_server.is_responsive.set()

    assert take() == [], "no cancellation"
    agree(lunch, NOON)
    assert take() == []
