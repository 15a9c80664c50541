"""Which notifications an event sends, and when."""

import re
import threading
from typing import Any, NamedTuple

import pytest
from django.test import Client
from icalendar import Calendar

from tests.support.api.threads import run_in_threads
from tests.support.meetings.events import CHOIR, SERIES
from tests.support.pages.event_pages import extract_link_path
from tests.support.pages.parsing import read_form
from tests.support.system.servers import eventually
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.models import Marks, Owner
from user_service.store import keys, users
from user_service.store.connection import command, run

NOON, ONE = (
    {"start": f"2030-01-08T{hour}:00:00+01:00", "end": f"2030-01-08T{hour + 1}:00:00+01:00"} for hour in (12, 13)
)
EVENING = {"day": "tuesday", "start": "18:00", "end": "22:00"}


class Subscriber(NamedTuple):
    """A recipient of notifications, and their browser."""

    email: str
    browser: Client
    path: str


@pytest.fixture
def subscribe(receive_emails: Any) -> Any:
    """Return a function that subscribes the holder of a key to an event's notifications."""

    def subscribe(event: Any, key: str, email: str, **fields: str) -> Subscriber:
        browser, path = Client(), event.path.replace("events", "event")
        browser.post(f"{path}/key", {"key": key})
        assert browser.post(f"{path}/mail", {"email": email, **fields}).status_code == 200
        [(opt_in, text)] = [message for message in receive_emails() if "mail?token" in message[1]]
        assert opt_in["To"] == email
        assert Client().post(extract_link_path(text)).status_code == 200
        return Subscriber(email, browser, path)

    return subscribe


@pytest.fixture
def schedule(api_request: Any) -> Any:
    """Return a function that schedules an event."""

    def schedule(event: Any, time: dict[str, Any]) -> None:
        assert api_request("PUT", f"{event.path}/slot", time, event.key).status_code == 200

    return schedule


def summarize(messages: list[tuple[Any, str]]) -> list[tuple[str, str, str]]:
    """Return the recipient, the subject and the first line of each email."""
    return [(message["To"], message["Subject"], text.splitlines()[0]) for message, text in messages]


def get_vevent(mail: Any) -> Any:
    [event] = Calendar.from_ical(mail.get_body(("calendar",)).get_content()).events
    return event


def test_consecutively_skipped_dates_are_debounced_into_one_email(
    create_event: Any, answer: Any, subscribe: Any, schedule: Any, receive_emails: Any
) -> None:
    choir = create_event(**CHOIR)
    subscribe(choir, answer(choir, "Ben", EVENING), "ben@example.org")
    schedule(choir, SERIES)
    [(_, text)] = receive_emails()
    assert text.splitlines()[2] == "Tue 12 Mar, 19:00 to 20:30, then every week until Tue 9 Apr (Europe/Berlin)"

    for skipped in (["2030-03-26", "2030-04-02"], ["2030-03-19", "2030-03-26", "2030-04-02"]):
        schedule(choir, SERIES | {"skipped": skipped})
        assert receive_emails(1) == []

    assert summarize(receive_emails()) == [
        ("ben@example.org", "Series updated: Choir", "Removed from your calendar: Tue 19 Mar and Tue 2 Apr")
    ]
    schedule(choir, SERIES | {"skipped": ["2030-03-26", "2030-04-02"]})
    assert summarize(receive_emails()) == [
        ("ben@example.org", "Series updated: Choir", "Added to your calendar: Tue 19 Mar")
    ]


def test_debounce_ends_after_a_minute_of_continuous_changes(
    api_request: Any, lunch: Any, answer: Any, subscribe: Any, schedule: Any, receive_emails: Any
) -> None:
    subscribe(lunch, answer(lunch, "Ben"), "ben@example.org")
    schedule(lunch, NOON)
    waited = 0
    while not (messages := receive_emails(5)):
        waited += 5
        assert waited <= 60, "the changes still postpone the email"
        api_request("PATCH", lunch.path, {"place": f"Room {waited}"}, lunch.key)

    assert waited >= 50
    [(_, text)] = messages
    assert f"Room {waited}" in text.splitlines()
    assert receive_emails() == [], "the email already had the latest change"


def test_reverted_change_sends_nothing(
    api_request: Any, lunch: Any, answer: Any, subscribe: Any, receive_emails: Any, mail_server: Any
) -> None:
    def schedule(event: Any, time: dict[str, str]) -> None:
        assert api_request("PUT", f"{event.path}/slot", time, event.key).status_code == 200

    subscribe(lunch, answer(lunch, "Ben"), "ben@example.org")
    schedule(lunch, ONE)
    api_request("DELETE", f"{lunch.path}/slot", key=lunch.key)
    assert receive_emails() == [], "nobody was notified of the first time"
    schedule(lunch, NOON)
    assert len(receive_emails()) == 1

    schedule(lunch, ONE)
    schedule(lunch, NOON)
    assert receive_emails() == []
    mail_server.replies["data"] = "451 later"
    schedule(lunch, ONE)
    assert receive_emails() == []
    mail_server.replies.clear()
    schedule(lunch, NOON)
    assert receive_emails(3600) == [], "the email about the other time was rejected"


def test_update_starts_with_a_summary_of_the_changes(
    api_request: Any, lunch: Any, answer: Any, subscribe: Any, schedule: Any, receive_emails: Any
) -> None:
    subscribe(lunch, answer(lunch, "Ben"), "ben@example.org")
    schedule(lunch, NOON)
    receive_emails()
    schedule(lunch, ONE)
    api_request("PATCH", lunch.path, {"place": "Room 2", "title": "Dinner"}, lunch.key)

    [(message, text)] = receive_emails()

    assert message["Subject"] == "Changed: Dinner"
    assert text.splitlines()[:5] == [
        "What changed: time, title and location",
        "",
        "Tue 8 Jan, 13:00 to 14:00 (Europe/Berlin)",
        "Previously: Tue 8 Jan, 12:00 to 13:00",
        "Room 2",
    ]
    html = message.get_body(("html",)).get_content()
    assert html.count("13:00 to 14:00") == 1
    assert re.findall("<s>(.*?)</s>", html) == ["Tue 8 Jan, 12:00 to 13:00"]

    api_request("DELETE", f"{lunch.path}/slot", key=lunch.key)
    [(_, text)] = receive_emails()
    assert "Previously" not in text


def test_invitation_has_the_participation_status_and_no_rsvp(
    lunch: Any, answer: Any, subscribe: Any, schedule: Any, receive_emails: Any
) -> None:
    """Nobody would read the replies."""
    subscribe(lunch, answer(lunch, "Ben"), "ben@example.org")
    subscribe(
        lunch, answer(lunch, "Cleo", {"date": "2030-01-09", "start": "12:00", "end": "14:00"}), "cleo@example.org"
    )
    subscribe(lunch, lunch.key, "ann@example.org")
    schedule(lunch, NOON)

    messages = {message["To"]: message for message, _ in receive_emails()}

    status = {email: get_vevent(message)["ATTENDEE"].params for email, message in messages.items()}
    assert {email: params["PARTSTAT"] for email, params in status.items()} == {
        "ann@example.org": "NEEDS-ACTION",
        "ben@example.org": "ACCEPTED",
        "cleo@example.org": "NEEDS-ACTION",
    }
    assert not any("RSVP" in message.as_string() for message in messages.values())
    assert get_vevent(messages["ben@example.org"])["ORGANIZER"].params["CN"] == "W2Meet"


def test_calendar_entry_has_the_body_and_says_how_to_decline(
    lunch: Any, answer: Any, subscribe: Any, schedule: Any, receive_emails: Any
) -> None:
    subscribe(lunch, answer(lunch, "Ben"), "ben@example.org")
    schedule(lunch, NOON)

    [(message, text)] = receive_emails()

    description = get_vevent(message)["DESCRIPTION"]
    assert description.splitlines()[:-3] == text.splitlines()[:-5]  # without the links and the notes on them
    [button_link] = re.findall(r'href="([^"]+)"[^>]*>View meeting<', message.get_body(("html",)).get_content())
    assert description.splitlines()[-3] == f"View meeting: {button_link.partition('/mail')[0]}"
    assert "get it again on the meeting’s page" in description.splitlines()[-1]
    assert 'name="remove" value="Ben"' in Client().get(extract_link_path(button_link)).text


def test_time_is_shown_in_the_time_zone_of_the_answer(
    api_request: Any, create_user: Any, lunch: Any, answer: Any, subscribe: Any, receive_emails: Any
) -> None:
    """Nia travels, Ben has answered with his week, and the organizer has not answered."""
    create_user("nia@example.org", timezone="Europe/Berlin")
    create_user("ben@example.org", timezone="Europe/London")
    morning = {"date": "2030-01-08", "start": "05:00", "end": "09:00"}
    subscribe(lunch, answer(lunch, "Nia", morning, timezone="America/New_York"), "nia@example.org")
    key = api_request("PUT", f"{lunch.path}/people/Ben", {"email": "ben@example.org"}).json()["key"]
    subscribe(lunch, key, "home@example.org")
    subscribe(lunch, lunch.key, "ann@example.org")
    api_request("PUT", f"{lunch.path}/slot", NOON | {"if_free": False}, lunch.key)

    assert {message["To"]: text.splitlines()[2] for message, text in receive_emails()} == {
        "nia@example.org": "Tue 8 Jan, 06:00 to 07:00 (America/New_York)",
        "home@example.org": "Tue 8 Jan, 11:00 to 12:00 (Europe/London)",
        "ann@example.org": "Tue 8 Jan, 12:00 to 13:00 (Europe/Berlin)",
    }


@pytest.mark.quick
def test_link_in_the_email_declines_only_after_confirmation(
    api_request: Any, lunch: Any, answer: Any, subscribe: Any, schedule: Any, receive_emails: Any
) -> None:
    subscribe(lunch, answer(lunch, "Ben"), "ben@example.org")
    answer(lunch, "Cleo")
    subscribe(lunch, lunch.key, "ann@example.org")
    schedule(lunch, NOON)
    link = next(extract_link_path(text) for message, text in receive_emails() if message["To"] == "ben@example.org")
    before = api_request("GET", lunch.path)["ETag"]

    page = Client().get(link)

    assert "Tue 8 Jan, 12:00 to 13:00" in re.sub("<.*?>", "", page.text)
    assert re.findall(r"<button[^>]*>([^<]+)</button>", page.content.decode()) == ["Decline", "Unsubscribe"]
    assert api_request("GET", lunch.path)["ETag"] == before
    assert Client().post(link, {"remove": "Cleo"}).status_code != 200
    for _ in range(2):
        assert "The organizer sees that you can’t come." in Client().post(link, {"remove": "Ben"}).content.decode()
    messages = receive_emails()
    assert summarize(messages) == [
        ("ann@example.org", "Ben declined: Team lunch, Tue 8 Jan", "Ben declined this meeting."),
        ("ben@example.org", "Declined: Team lunch", "You declined this meeting."),
    ]
    assert get_vevent(messages[1][0])["STATUS"] == "CANCELLED"
    assert [participant["name"] for participant in api_request("GET", lunch.path).json()["people"]] == ["Cleo"]
    api_request("DELETE", f"{lunch.path}/slot", key=lunch.key)
    assert Client().post(link, {"remove": "Ben"}).status_code == 409


def test_organizer_is_notified_of_each_withdrawal(
    api_request: Any, lunch: Any, answer: Any, subscribe: Any, schedule: Any, receive_emails: Any
) -> None:
    keys = {name: answer(lunch, name) for name in ("Ben", "Cleo", "Dee")}
    subscribe(lunch, lunch.key, "ann@example.org")
    schedule(lunch, NOON)
    receive_emails()

    for name in ("Ben", "Cleo"):
        api_request("DELETE", f"{lunch.path}/people/{name}", key=keys[name])
    assert [line for _, _, line in summarize(receive_emails())] == [
        f"{name} declined this meeting." for name in ("Ben", "Cleo")
    ]
    api_request("DELETE", f"{lunch.path}/people/Dee", key=lunch.key)
    assert receive_emails() == [], "organizers know whom they remove"


def test_declined_date_notifies_the_organizer_and_updates_the_invitation(
    create_event: Any, answer: Any, subscribe: Any, schedule: Any, receive_emails: Any
) -> None:
    choir = create_event(**CHOIR)
    ben = subscribe(choir, answer(choir, "Ben", EVENING), "ben@example.org")
    subscribe(choir, choir.key, "ann@example.org")
    schedule(choir, SERIES)
    receive_emails()

    for day in ("2030-03-19", "2030-04-02"):
        form = read_form(ben.browser.get(ben.path)) | {"person": "Ben", "miss": day}
        assert ben.browser.post(f"{ben.path}/absences", form).status_code == 302

    messages = receive_emails()
    assert [(message["To"], text.splitlines()[:2]) for message, text in messages] == [
        ("ann@example.org", ["Ben declined Tue 19 Mar and Tue 2 Apr.", ""]),
        (
            "ben@example.org",
            [
                "You declined Tue 19 Mar and Tue 2 Apr.",
                "You’re still invited to the other dates.",
            ],
        ),
    ]
    assert messages[0][0]["Subject"] == "Ben declined: Choir, Tue 19 Mar and Tue 2 Apr"
    assert len(get_vevent(messages[1][0])["EXDATE"]) == 3


def test_email_emphasizes_a_declined_date_and_names_the_next_one_that_its_recipient_attends(
    create_event: Any, answer: Any, subscribe: Any, schedule: Any, receive_emails: Any
) -> None:
    choir = create_event(**CHOIR)
    subscribe(choir, answer(choir, "Ben", EVENING), "ben@example.org")
    schedule(choir, SERIES)
    [(_, text)] = receive_emails()

    Client().post(extract_link_path(text), {"person": "Ben", "miss": "2030-03-12"})

    [(message, _)] = receive_emails()
    html = " ".join(message.get_body(("html",)).get_content().split())
    assert re.findall(r"<div[^>]*font-weight:700[^>]*>(.*?)</div>", html) == ["You declined Tue 12 Mar."]
    assert "Tue 19 Mar, 19:00 to 20:30, then every week until Tue 9 Apr (Europe/Berlin)" in html


def test_participants_are_notified_once_of_new_dates(
    api_request: Any, lunch: Any, answer: Any, subscribe: Any, receive_emails: Any
) -> None:
    key = answer(lunch, "Ben")
    answer(lunch, "Cleo")
    subscribe(lunch, key, "ben@example.org")
    subscribe(lunch, lunch.key, "ann@example.org")
    days = ["2030-01-08", "2030-01-09", "2030-01-10"]

    api_request("PATCH", lunch.path, {"dates": days}, lunch.key)
    [(message, text)] = receive_emails()
    assert (message["To"], text.splitlines()[2]) == ("ben@example.org", "Thu 10 Jan")
    api_request("PATCH", lunch.path, {"place": "Room 1"}, lunch.key)
    assert receive_emails() == []
    api_request("PATCH", lunch.path, {"dates": [*days, "2030-01-11"]}, lunch.key)
    [(second, text)] = receive_emails()
    assert text.splitlines()[2] == "Thu 10 Jan and Fri 11 Jan"
    assert second["Message-ID"] != message["Message-ID"], "mailboxes drop duplicates"
    api_request("PUT", f"{lunch.path}/people/Ben", {"intervals": []}, key)
    api_request("PATCH", lunch.path, {"dates": days}, lunch.key)
    assert receive_emails() == []


def test_new_dates_that_another_release_worded_differently_are_not_repeated(
    api_request: Any, lunch: Any, answer: Any, subscribe: Any, receive_emails: Any
) -> None:
    subscribe(lunch, answer(lunch, "Ben"), "ben@example.org")
    api_request("PATCH", lunch.path, {"dates": ["2030-01-08", "2030-01-09", "2030-01-10"]}, lunch.key)
    [(_, text)] = receive_emails()
    log_key, field = keys.delivery_log(lunch.path.removeprefix("/events/")), "ben@example.org +Ben"
    logged = run(command("HGET", log_key, field))
    run(command("HSET", log_key, field, logged.replace(text.splitlines()[0].encode(), b"There are new days.")))

    answer(lunch, "Cleo")

    assert receive_emails() == []


@pytest.mark.usefixtures("ann")
def test_new_dates_have_the_language_of_the_last_login_and_another_login_does_not_repeat_them(
    api_request: Any, lunch: Any, answer: Any, subscribe: Any, receive_emails: Any
) -> None:
    subscribe(lunch, answer(lunch, "Ann"), "ann@example.org")
    user = users.update("ann@example.org", lambda user: {"language": "de"})
    owner = Owner(user.id, user.email)
    event_store.update(
        lunch.path.removeprefix("/events/"),
        lambda aggregate: aggregate.with_participant(
            "Ann", aggregate.get_participant("Ann").with_answer(Marks(owner=owner))
        ),
    )

    api_request("PATCH", lunch.path, {"dates": ["2030-01-08", "2030-01-09", "2030-01-10"]}, lunch.key)

    [(message, _)] = receive_emails()
    assert message["Subject"] == "Neue Zeiten: Team lunch"
    users.update(user.email, lambda user: {"language": "fr"})
    answer(lunch, "Cleo")
    assert receive_emails() == []


@pytest.mark.usefixtures("ann")
def test_answer_count_has_the_language_of_the_last_login(
    lunch: Any, answer: Any, subscribe: Any, receive_emails: Any
) -> None:
    subscribe(lunch, lunch.key, "ann@example.org", count="1")
    users.update("ann@example.org", lambda user: {"language": "de"})

    answer(lunch, "Ben")

    [(message, _)] = receive_emails()
    assert message["Subject"] == "Neue Antworten: Team lunch"


def test_participants_can_share_an_address(
    api_request: Any, lunch: Any, answer: Any, subscribe: Any, schedule: Any, receive_emails: Any
) -> None:
    keys = {name: answer(lunch, name) for name in ("Ben", "Cleo")}
    for key in keys.values():
        subscribe(lunch, key, "home@example.org")
    schedule(lunch, NOON)

    [(_, text)] = receive_emails()

    assert re.findall(r'name="remove" value="(\w+)"', Client().get(extract_link_path(text)).content.decode()) == [
        "Ben",
        "Cleo",
    ]
    api_request("DELETE", f"{lunch.path}/people/Ben", key=keys["Ben"])
    assert receive_emails() == [], "Cleo still comes"


def test_latest_answer_count_applies(lunch: Any, answer: Any, subscribe: Any, receive_emails: Any) -> None:
    for count in ("2", "3"):
        subscribe(lunch, lunch.key, "ann@example.org", count=count)
    answer(lunch, "Ben")
    answer(lunch, "Cleo")
    assert receive_emails() == []
    answer(lunch, "Dee")

    assert summarize(receive_emails()) == [("ann@example.org", "New answers: Team lunch", "3 people have answered.")]


def test_unsubscribing_during_delivery_sends_no_cancellation(
    lunch: Any, answer: Any, subscribe: Any, schedule: Any, receive_emails: Any, mail_server: Any
) -> None:
    subscribe(lunch, answer(lunch, "Ben"), "ben@example.org")
    schedule(lunch, NOON)
    [(_, text)] = receive_emails()
    schedule(lunch, ONE)
    mail_server.is_responsive.clear()
    with run_in_threads([receive_emails], threading.Event()):
        eventually(lambda: mail_server.mails, "the second email")
        assert Client().post(extract_link_path(text), {"List-Unsubscribe": "One-Click"}).status_code == 200
        mail_server.is_responsive.set()

    assert receive_emails() == [], "no cancellation"
    schedule(lunch, NOON)
    assert receive_emails() == []


def test_answer_count_that_release_1_5_reported_is_not_repeated(
    lunch: Any, answer: Any, subscribe: Any, receive_emails: Any
) -> None:
    """That release sent the number of answers, which can exceed the threshold."""
    subscribe(lunch, lunch.key, "ann@example.org", count="2")
    for name in ("Ben", "Cleo", "Dee"):
        answer(lunch, name)
    assert len(receive_emails()) == 1
    log_key, field = keys.delivery_log(lunch.path.removeprefix("/events/")), "ann@example.org 2"
    logged = run(command("HGET", log_key, field))
    run(command("HSET", log_key, field, logged.replace(b"2 people", b"3 people")))

    answer(lunch, "Eve")

    assert receive_emails() == []


def test_poll_names_those_who_are_available_but_no_address(
    lunch: Any, answer: Any, subscribe: Any, schedule: Any, receive_emails: Any
) -> None:
    subscribe(lunch, answer(lunch, "Ben"), "ben@example.org")
    subscribe(lunch, answer(lunch, "dee@example.org"), "dee@example.org")
    answer(lunch, "Cleo", {"date": "2030-01-09", "start": "12:00", "end": "14:00"})
    schedule(lunch, NOON)

    (message, text), _ = receive_emails()

    assert "Attendees: Ben and 1 more" in text.splitlines()
    assert message["Reply-To"] is None
    assert "dee@" not in text + message.get_body(("html",)).get_content()


def test_guest_declines_and_returns_through_the_link_after_unsubscribing(
    api_request: Any, lunch: Any, answer: Any, subscribe: Any, schedule: Any, receive_emails: Any
) -> None:
    subscribe(lunch, answer(lunch, "Ben"), "ben@example.org")
    schedule(lunch, NOON)
    [(_, text)] = receive_emails()
    link = extract_link_path(text)
    Client().post(link)

    assert re.findall(r"<button[^>]*>([^<]+)</button>", Client().get(link).text) == ["Decline"]
    Client().post(link, {"remove": "Ben"})
    assert api_request("GET", lunch.path).json()["people"] == []
    Client().post(link, {"rejoin": "Ben"})
    assert len(api_request("GET", lunch.path).json()["people"]) == 1
    assert receive_emails() == []


@pytest.mark.parametrize("series", [{}, {"repeat": "weekly", "until": "2030-04-06"}])
def test_new_time_zone_of_an_all_day_meeting_sends_nothing(
    api_request: Any, create_event: Any, answer: Any, subscribe: Any, receive_emails: Any, series: dict[str, str]
) -> None:
    all_day = {"start": "00:00", "end": "24:00"}
    hike = create_event(title="Hike", dates=None, weekdays=["saturday"], duration=1440, **all_day)
    subscribe(hike, hike.key, "ann@example.org")
    bens_key = answer(hike, "Ben", {"day": "saturday", **all_day})
    ben = subscribe(hike, bens_key, "ben@example.org")
    saturday = {"start": "2030-01-12T00:00:00+01:00", "end": "2030-01-13T00:00:00+01:00"}
    api_request("PUT", f"{hike.path}/slot", saturday | series, hike.key)
    if series:
        assert ben.browser.post(f"{ben.path}/absences", {"person": "Ben", "miss": "2030-01-19"}).status_code == 302
    assert receive_emails()

    for timezones in (["Europe/London"], ["Asia/Kathmandu", "Pacific/Kiritimati"], ["Pacific/Pago_Pago"]):
        for timezone in timezones:
            assert api_request("PATCH", hike.path, {"timezone": timezone}, hike.key).status_code == 200
        assert summarize(receive_emails()) == []

    api_request("PATCH", hike.path, {"place": "Harz"}, hike.key)
    updates = [(str(get_vevent(mail).start), "Previously" in text) for mail, text in receive_emails()]
    assert updates == [("2030-01-12", False)] * 2

    api_request("PATCH", hike.path, {"timezone": "Asia/Tokyo"}, hike.key)
    api_request("DELETE", f"{hike.path}/people/Ben", key=bens_key)
    [cancellation] = [text for mail, text in receive_emails() if mail["To"] == ben.email]
    assert "You declined" in cancellation


@pytest.mark.parametrize("is_deleted", [False, True])
def test_email_about_a_reopened_series_links_to_the_poll_unless_that_is_deleted_by_then(
    api_request, create_event, answer, subscribe, schedule, receive_emails, *, is_deleted
):
    choir = create_event(**CHOIR)
    ben = subscribe(choir, answer(choir, "Ben", EVENING), "ben@example.org")
    schedule(choir, SERIES)
    receive_emails()

    api_request("DELETE", f"{choir.path}/slot", key=choir.key)
    if is_deleted:
        api_request("DELETE", choir.path, key=choir.key)

    [(message, text)] = receive_emails()
    assert text.startswith("This series was canceled.")
    assert ("No new time has been chosen yet." in text) != is_deleted
    assert (f'{ben.path}"' in message.get_body(("html",)).get_content()) != is_deleted


def test_retried_email_about_a_decline_says_nothing_of_a_later_reopening(
    api_request, create_event, answer, subscribe, schedule, receive_emails, *, mail_server
):
    choir = create_event(**CHOIR)
    bens_key = answer(choir, "Ben", EVENING)
    subscribe(choir, bens_key, "ben@example.org")
    schedule(choir, SERIES)
    receive_emails()
    api_request("DELETE", f"{choir.path}/people/Ben", key=bens_key)
    mail_server.replies["rcpt"] = "450 full"
    assert receive_emails() == []
    mail_server.replies.clear()

    api_request("DELETE", f"{choir.path}/slot", key=choir.key)

    [(_, text)] = receive_emails(seconds=3600)
    assert "You declined" in text
    assert "No new time has been chosen yet." not in text
