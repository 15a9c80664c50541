"""Meetings that one person books for all, on the page to which *Find a time* leads."""

import re
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta
from typing import Any
from urllib.parse import parse_qs, urlencode, urlsplit

import pytest
from django.test import Client

from common.domain.timezones import EPOCH, MINUTE
from tests.support.pages import read_form, read_markup
from tests.user_service.contrib.visits import create, save

ANN, BEN, CLEO = (f"{name}@example.org" for name in ("ann", "ben", "cleo"))
# 7 January 2030 is a Monday.
TEN = {"start": "2030-01-07T10:00:00+01:00", "end": "2030-01-07T11:00:00+01:00", "timezone": "Europe/Berlin"}
SHOWN = '<span class="phrase">Mon 7 Jan,</span> <span class="phrase">10:00 to 11:00</span>'
MONDAYS = {"repeat": "weekly", "until": "2030-01-28"}
EARLY = {"start": "2030-01-07T06:00:00+01:00", "end": "2030-01-07T07:00:00+01:00"}


@pytest.fixture
def people(create_user: Any) -> list[str]:
    """Store Ann, Ben and Cleo, who are free on weekdays from 9 to 17."""
    for email in (ANN, BEN, CLEO):
        create_user(
            email, name=email.partition("@")[0].title(), timezone="Europe/Berlin", availability=hours("09:00", "17:00")
        )
    return [ANN, BEN, CLEO]


def hours(start: str, end: str) -> dict[str, Any]:
    days = ("monday", "tuesday", "wednesday", "thursday", "friday")
    return {"intervals": [{"day": day, "start": start, "end": end} for day in days]}


def link(people: list[str], **fields: Any) -> str:
    return f"/event/book?{urlencode({'attendees': people} | TEN | fields, doseq=True)}"


def send(browser: Client, address: str, **typed: Any) -> Any:
    """Fill in the form at this address, and send it."""
    page = browser.get(address)
    assert page.status_code == 200, page.text
    return browser.post(address, read_form(page) | typed)


def book(browser: Client, people: list[str], **fields: Any) -> str:
    """Book these people, and return the path of the event."""
    done = send(browser, link(people, **fields))
    assert done.status_code == 302, read_markup(done)
    return str(done["Location"])


def find_busy(call: Any, email: str) -> list[str]:
    """Return when a user is busy in January 2030, in UTC."""
    start, end = ((datetime.fromisoformat(f"2030-0{month}-01T00:00Z") - EPOCH) // MINUTE for month in (1, 2))
    answer = call("POST", "/users/availability/query", {"emails": [email], "start": start, "end": end})
    return [f"{EPOCH + since * MINUTE:%d %H:%M}" for since, _ in answer.json().get("busy", {}).get(email, [])]


def move(browser: Client, path: str, begin: str) -> Any:
    """Type another time, by the clock of Berlin."""
    form = read_form(browser.get(f"{path}?another"))
    return browser.post(f"{path}/slot", form | {"begin": begin, "timezone": "Europe/Berlin"})


def test_all_are_busy_and_the_organizer_sees_the_page(organizer: Client, people: Any, call: Any) -> None:
    done = send(organizer, link(people), title="Plans", place="Room 5")

    page = read_markup(organizer.get(done["Location"]))

    assert "<bdi>Plans</bdi>" in page
    assert "Room 5" in page
    assert f'<p class="time">{SHOWN}</p>' in page
    assert "Who is invited" in page
    assert "Choose another time" in page
    assert [find_busy(call, email) for email in people] == 3 * [["07 09:00"]]


def test_title_has_the_names_unless_one_is_typed(organizer: Client, people: Any, call: Any) -> None:
    path = book(organizer, people)

    assert call("GET", path.replace("event", "events")).json()["title"] == "Ann, Ben and Cleo"


def test_link_fills_in_title_and_place_and_the_form_decides(organizer: Client, people: Any, call: Any) -> None:
    done = send(organizer, link(people, title='"Plans" & more', place="Room 5"), place="")

    event = call("GET", done["Location"].replace("event", "events")).json()

    assert (event["title"], event["place"]) == ('"Plans" & more', None)


def test_opening_the_link_books_nothing(organizer: Client, people: Any, call: Any) -> None:
    page = read_markup(organizer.get(link(people)))

    assert f"<h1>{SHOWN}</h1>" in page
    assert "For Ann, Ben and Cleo. All of them are busy then, and can still say no." in page
    assert find_busy(call, ANN) == []
    assert organizer.get("/event/book")["Location"] == "/start"


def test_second_tap_leads_to_the_same_meeting(organizer: Client, guest: Client, people: Any) -> None:
    form = read_form(organizer.get(link(people)))

    first, second = (organizer.post(link(people), form) for _ in range(2))
    guest.cookies["w2meet_email"] = BEN
    leave(guest, first["Location"], "Ben")
    third = organizer.post(link(people), form)

    assert first.status_code == 302
    assert first["Location"] == second["Location"] == third["Location"]
    assert 'value="Ben"' not in read_markup(organizer.get(first["Location"])), "he has said no"


def test_of_two_who_want_the_same_hour_one_gets_it(people: Any, call: Any) -> None:
    browsers = [Client(enforce_csrf_checks=True) for _ in range(2)]
    forms = [read_form(browser.get(link(people))) for browser in browsers]

    with ThreadPoolExecutor() as pool:
        answers = [*pool.map(lambda browser, form: browser.post(link(people), form), browsers, forms)]

    assert sorted(answer.status_code for answer in answers) == [302, 409]
    assert find_busy(call, ANN) == ["07 09:00"]


def test_who_comes_too_late_reads_who_is_busy_and_can_look_for_another_time(
    organizer: Client, guest: Client, people: Any, settings: Any
) -> None:
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"suggestion-service": "http://localhost:8003"}
    book(guest, [BEN, CLEO])

    late = send(organizer, link(people), title="Plans")

    assert late.status_code == 409
    page = read_markup(late)
    assert "Ben and Cleo can’t come then" in page
    assert 'value="Plans"' in page, "what was typed stays"
    [again] = re.findall(r'href="([^"]*)">Find another time', page)
    assert parse_qs(urlsplit(again.replace("&amp;", "&")).query) == {"attendees": people, "duration": ["60"]}


def test_link_cannot_book_people_at_night_or_strangers(organizer: Client, people: Any, call: Any) -> None:
    assert send(organizer, link(people, **EARLY)).status_code == 409
    for unusual in ({"if_free": "false"}, {"invite": "eve@example.com"}, {"booking": "interview"}):
        assert organizer.get(link(people, **unusual)).status_code == 400
    unknown = organizer.get(link([*people, "eve@example.com"]))
    assert (unknown.status_code, "eve@example.com" in unknown.text) == (404, True)
    past = {"start": "2020-01-06T10:00:00+01:00", "end": "2020-01-06T11:00:00+01:00"}
    assert "This time has passed." in organizer.get(link(people, **past)).text
    assert find_busy(call, ANN) == []


def test_everyone_with_the_link_can_ask_about_this_hour_alone(organizer: Client, people: Any, call: Any) -> None:
    path = book(organizer, people).replace("event", "events")

    asked = {"event": path.rpartition("/")[2], "start": "2030-01-07T00:00:00Z", "end": "2030-01-09T00:00:00Z"}

    answer = call("POST", "/events/query", asked).json()

    ten = (datetime.fromisoformat(TEN["start"]) - EPOCH) // MINUTE
    assert answer["hours"] == [[ten, ten + 60]]
    assert answer["busy"] == {"Ann": [], "Ben": [], "Cleo": []}


def leave(browser: Client, path: str, name: str) -> None:
    """Press "I can't come", and answer yes."""
    question = browser.post(f"{path}/people", read_form(browser.get(path)) | {"remove": name})
    assert "I can’t come" in question.text
    assert browser.post(f"{path}/people", read_form(question)).status_code == 302


def test_attendee_says_no_is_free_again_and_the_organizer_sees_it(
    organizer: Client, guest: Client, people: Any, call: Any
) -> None:
    path = book(organizer, people)
    assert "Tell the organizer" in guest.get(path).text
    guest.cookies["w2meet_email"] = BEN
    assert "Can’t come?" in guest.get(path).text

    leave(guest, path, "Ben")

    assert (find_busy(call, BEN), find_busy(call, ANN)) == ([], ["07 09:00"])
    assert re.search(r"Can’t come any more:</b>\s*Ben", organizer.get(path).text)
    assert "The organizer sees that you can’t come." in guest.get(path).text


def test_other_events_do_not_believe_the_cookie(organizer: Client, guest: Client, people: Any) -> None:
    path = create(organizer)
    save(organizer, path, "", week=BEN)
    guest.cookies["w2meet_email"] = BEN

    assert "(you)" not in guest.get(path).text


def test_organizer_moves_it_to_a_time_that_suits_all(organizer: Client, people: Any, call: Any) -> None:
    path = book(organizer, people)

    late = move(organizer, path, "2030-01-08T20:00")
    assert (late.status_code, "can’t come then" in late.text, "anyway" in late.text) == (409, True, False)
    assert find_busy(call, BEN) == ["07 09:00"]

    assert move(organizer, path, "2030-01-08T14:30").status_code == 302
    assert find_busy(call, BEN) == ["08 13:30"]
    shown = call("GET", path.replace("event", "events")).json()
    assert (shown["dates"], shown["start"], shown["end"]) == (["2030-01-08"], "14:30", "15:30")
    assert move(organizer, path, "2030-01-08T15:00").status_code == 302, "it is not in its own way"


def test_programs_of_the_organizer_follow_the_same_rules(organizer: Client, people: Any, call: Any) -> None:
    path = book(organizer, people).replace("event", "events")
    key = organizer.cookies["w2meet_event"].value

    assert call("PUT", f"{path}/slot", EARLY, key).status_code == 409
    assert call("DELETE", f"{path}/slot", key=key).status_code == 409
    wider = call("PATCH", path, {"title": "Plans", "dates": ["2030-01-08"], "start": "00:00"}, key)
    assert [each["field"] for each in wider.json()["errors"]] == ["dates", "start"]
    everywhere = {"intervals": [{"date": "2030-01-07", "start": "00:00", "end": "24:00"}]}
    assert call("PUT", f"{path}/people/Eve", everywhere, key).status_code == 409
    assert call("PATCH", path, {"title": "Plans", "place": "Room 5"}, key).json()["title"] == "Plans"


def test_organizer_names_it_invites_someone_and_cancels_it(organizer: Client, people: Any, call: Any) -> None:
    path = book(organizer, [ANN, BEN])

    assert send(organizer, f"{path}/change", title="Plans", place="Room 5").status_code == 302
    assert "Room 5" in organizer.get(path).text
    assert "<bdi>Plans</bdi>" in organizer.get(path).text
    form = read_form(organizer.get(path))
    for _ in range(2):
        assert organizer.post(f"{path}/invite", form | {"email": CLEO}).status_code == 302
    assert find_busy(call, CLEO) == ["07 09:00"]

    question = organizer.post(f"{path}/change", read_form(organizer.get(path)) | {"delete": "1"})
    assert find_busy(call, CLEO) == ["07 09:00"]
    assert organizer.post(f"{path}/change", read_form(question)).status_code == 302
    assert [find_busy(call, email) for email in people] == [[], [], []]


def test_only_the_organizer_can_change_it(organizer: Client, guest: Client, people: Any, call: Any) -> None:
    path = book(organizer, [ANN, BEN])
    guest.cookies["w2meet_email"] = BEN
    form = read_form(guest.get(path))

    assert guest.post(f"{path}/invite", form | {"email": CLEO}).status_code == 403
    assert guest.post(f"{path}/change", form | {"delete": "1", "sure": "delete"}).status_code == 403
    assert guest.post(f"{path}/people", form | {"remove": "Ann", "sure": "remove"}).status_code == 403
    assert move(guest, path, "2030-01-08T14:30").status_code == 403
    assert (find_busy(call, ANN), find_busy(call, CLEO)) == (["07 09:00"], [])


def test_busy_people_and_strangers_cannot_be_added(organizer: Client, guest: Client, people: Any) -> None:
    book(guest, [CLEO])
    path = book(organizer, [ANN, BEN])
    form = read_form(organizer.get(path))

    busy = organizer.post(f"{path}/invite", form | {"email": CLEO})
    assert (busy.status_code, "Cleo" in busy.text) == (409, True)
    assert organizer.post(f"{path}/invite", form | {"email": "eve@example.com"}).status_code == 404
    assert organizer.post(f"{path}/invite", form | {"email": "eve"}).status_code == 400
    poll = create(organizer)
    organizer.post(f"{poll}/invite", read_form(organizer.get(poll)) | {"email": CLEO})
    assert "Cleo" not in organizer.get(poll).text, "those who are asked answer themselves"


def test_series_needs_everyone_on_one_date(organizer: Client, guest: Client, people: Any, call: Any) -> None:
    book(guest, [BEN])
    path = book(organizer, people, **MONDAYS)

    assert find_busy(call, ANN) == ["07 09:00", "14 09:00", "21 09:00", "28 09:00"]
    assert send(organizer, link(people, **EARLY, **MONDAYS)).status_code == 409
    assert "then every week until Mon 28 Jan" in organizer.get(path).text


def test_series_loses_a_date_and_moves(organizer: Client, people: Any, call: Any) -> None:
    path = book(organizer, people, **MONDAYS, skipped=["2030-01-14"])

    form = read_form(organizer.get(path))
    assert organizer.post(f"{path}/slot", form | {"skip": "2030-01-07"}).status_code == 302
    assert find_busy(call, ANN) == ["21 09:00", "28 09:00"]
    assert move(organizer, path, "2030-01-22T12:00").status_code == 302
    assert find_busy(call, ANN) == ["22 11:00"]
    late = move(organizer, path, "2030-02-05T12:00")
    assert (late.status_code, find_busy(call, ANN)) == (400, ["22 11:00"])


def test_people_are_told_apart(organizer: Client, create_user: Any, call: Any) -> None:
    named = {"jo@example.org": "Jo", "jo2@example.org": "JO", "a/b@example.org": "R&D/Sales", "dots@example.org": ".."}
    for email, name in named.items():
        create_user(email, name=name, availability=hours("00:00", "24:00"))

    path = book(organizer, list(named)).replace("event", "events")

    names = {each["name"] for each in call("GET", path).json()["people"]}
    assert names == {"JO", "jo@example.org", "R&D Sales", "dots@example.org"}


def test_meeting_of_a_whole_day_and_past_midnight(organizer: Client, create_user: Any, call: Any) -> None:
    always = [{"day": day, "start": "00:00", "end": "24:00"} for day in ("monday", "tuesday")]
    for email in (ANN, BEN):
        create_user(email, timezone="America/New_York", availability={"intervals": always})

    for start, length in (("2030-01-07T23:00:00+01:00", 2), ("2030-01-08T06:00:00+01:00", 24)):
        end = datetime.fromisoformat(start) + timedelta(hours=length)
        path = book(organizer, [ANN, BEN], start=start, end=end.isoformat())
        shown = call("GET", path.replace("event", "events")).json()
        assert shown["slot"] == {"start": start, "end": end.isoformat()}
    assert find_busy(call, ANN) == ["07 22:00", "08 05:00"]


def test_deleted_user_leaves_the_meeting(organizer: Client, people: Any, call: Any) -> None:
    path = book(organizer, people)

    assert call("DELETE", f"/users/{BEN}").status_code == 204

    assert "Ben</bdi>" not in organizer.get(path).text
    assert move(organizer, path, "2030-01-08T14:30").status_code == 302


def test_subscribed_calendar_has_it_and_the_list_for_programs_has_not(
    organizer: Client, people: Any, call: Any
) -> None:
    from user_service.contrib.bookings.services import renew_feed_secret  # noqa: PLC0415  needs the settings
    from user_service.store import users  # noqa: PLC0415

    book(organizer, people)
    renew_feed_secret(BEN, "")

    feed = call("GET", f"/users/{BEN}/bookings/{users.get(BEN).feed}").content.decode()

    assert "SUMMARY:Ann\\, Ben and Cleo" in feed
    assert call("GET", f"/bookings?attendees={BEN}&start=2030-01-01&end=2030-02-01").json()["results"] == []


def test_each_user_books_ten_times_a_minute(organizer: Client, people: Any) -> None:
    page = organizer.get(link([ANN], **EARLY))

    answers = [organizer.post(link([ANN], **EARLY), read_form(page)).status_code for _ in range(11)]

    assert answers == [*10 * [409], 429]


def find_link(text: str) -> str:
    """Return the path of the page with which people say no."""
    [path] = re.findall(r"http://localhost:8001(/event/\S+/mail\?stop=\S+)", text)
    return str(path)


def test_everyone_is_invited_by_mail_and_says_no_there(
    organizer: Client, guest: Client, people: Any, take: Any, call: Any
) -> None:
    organizer.cookies["w2meet_email"] = ANN
    path = book(organizer, people)

    mails = {each["To"]: text for each, text in take()}
    assert sorted(mails) == people
    assert all("Mon 7 Jan, 10:00 to 11:00 (Europe/Berlin)" in text for text in mails.values())
    for _ in range(2):
        assert "I can’t come" in guest.get(find_link(mails[BEN])).text
    assert find_busy(call, BEN) == ["07 09:00"], "scanners open links"
    assert "can’t come" in guest.post(find_link(mails[BEN]), {"remove": "Ben"}).text

    assert find_busy(call, BEN) == []
    news = {(each["To"], "METHOD:CANCEL" in each.as_string()): text for each, text in take()}
    assert news.keys() == {(BEN, True), (ANN, False)}
    assert "Can’t come any more: Ben" in news[ANN, False]
    assert "Ben</bdi>" not in organizer.get(path).text


def test_meeting_stays_for_those_who_stop_the_mail(organizer: Client, guest: Client, people: Any, take: Any) -> None:
    path = book(organizer, people)
    [text] = [text for each, text in take() if each["To"] == BEN]

    assert guest.post(find_link(text)).status_code == 200

    assert take() == []
    assert "Ben</bdi>" in organizer.get(path).text


def test_page_mails_the_way_out_again_to_those_who_are_invited(
    organizer: Client, guest: Client, people: Any, take: Any
) -> None:
    path = book(organizer, [ANN, BEN])
    take()

    answers = [
        guest.post(f"{path}/mail", read_form(guest.get(path)) | {"email": email}).text.replace(email, "")
        for email in (BEN, CLEO)
    ]

    assert answers[0].partition("<main")[2] == answers[1].partition("<main")[2], "nobody learns who is invited"
    [(mail, text)] = take()
    assert mail["To"] == BEN
    assert "I can’t come" in guest.get(find_link(text)).text


def test_all_hear_of_a_move_and_of_the_end(organizer: Client, people: Any, take: Any) -> None:
    path = book(organizer, people)
    take()

    assert move(organizer, path, "2030-01-08T14:30").status_code == 302
    assert {each["To"]: "Tue 8 Jan, 14:30" in text for each, text in take()} == dict.fromkeys(people, True)
    question = organizer.post(f"{path}/change", read_form(organizer.get(path)) | {"delete": "1"})
    organizer.post(f"{path}/change", read_form(question))
    assert [("METHOD:CANCEL" in each.as_string()) for each, _ in take()] == 3 * [True]
