"""Page bookings: meetings that an organizer books from *Find a time*."""

import re
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta
from typing import Any
from urllib.parse import parse_qs, urlencode, urlsplit

import pytest
from django.test import Client

from tests.support.pages.event_pages import create, save
from tests.support.pages.page_bookings import TEN, book, booking_url, decline, get_busy_times, hours, reschedule, submit
from tests.support.pages.parsing import read_form, read_markup

ANN, BEN, CLEO = (f"{name}@example.org" for name in ("ann", "ben", "cleo"))
SHOWN = '<span class="phrase">Mon 7 Jan,</span> <span class="phrase">10:00 to 11:00</span>'
MONDAYS = {"repeat": "weekly", "until": "2030-01-28"}
EARLY = {"start": "2030-01-07T06:00:00+01:00", "end": "2030-01-07T07:00:00+01:00"}


@pytest.fixture
def attendees(create_user: Any) -> list[str]:
    """Store Ann, Ben and Cleo, who are free on weekdays from 9 to 17."""
    for email in (ANN, BEN, CLEO):
        create_user(
            email, name=email.partition("@")[0].title(), timezone="Europe/Berlin", availability=hours("09:00", "17:00")
        )
    return [ANN, BEN, CLEO]


@pytest.mark.quick
def test_booking_reserves_all_attendees_and_redirects_to_its_page(
    organizer: Client, attendees: Any, api_request: Any
) -> None:
    response = submit(organizer, booking_url(attendees), title="Plans", place="Room 5")

    page = read_markup(organizer.get(response["Location"]))

    assert "<bdi>Plans</bdi>" in page
    assert "Room 5" in page
    assert f'<p class="time">{SHOWN}</p>' in page
    assert "Who is invited" in page
    assert ">Reschedule</a>" in page
    assert [get_busy_times(api_request, email) for email in attendees] == 3 * [["07 09:00"]]


@pytest.mark.quick
def test_booking_can_end_at_midnight(organizer: Client, create_user: Any, api_request: Any) -> None:
    create_user(ANN, name="Ann", timezone="Europe/Berlin", availability=hours("20:00", "24:00"))
    late = {"start": "2030-01-07T23:00:00+01:00", "end": "2030-01-08T00:00:00+01:00"}

    path = book(organizer, [ANN], **late)

    event = api_request("GET", path.replace("event", "events")).json()
    assert (event["slot"], event["dates"], event["start"], event["end"]) == (late, ["2030-01-07"], "23:00", "24:00")


def test_title_defaults_to_the_participant_names(organizer: Client, attendees: Any, api_request: Any) -> None:
    path = book(organizer, attendees)

    assert api_request("GET", path.replace("event", "events")).json()["title"] == "Ann, Ben and Cleo"


def test_query_prefills_title_and_place_and_the_form_overrides_them(
    organizer: Client, attendees: Any, api_request: Any
) -> None:
    response = submit(organizer, booking_url(attendees, title='"Plans" & more', place="Room 5"), place="")

    event = api_request("GET", response["Location"].replace("event", "events")).json()

    assert (event["title"], event["place"]) == ('"Plans" & more', None)


def test_opening_the_link_books_nothing(organizer: Client, attendees: Any, api_request: Any) -> None:
    page = read_markup(organizer.get(booking_url(attendees)))

    assert SHOWN in page
    assert "Ann, Ben and Cleo</span>" in page
    assert "This site sends no email, so tell the others yourself." in page
    assert get_busy_times(api_request, ANN) == []
    assert organizer.get("/event/book")["Location"] == "/start"


def test_submitting_twice_creates_one_booking(organizer: Client, guest: Client, attendees: Any) -> None:
    form = read_form(organizer.get(booking_url(attendees)))

    first, second = (organizer.post(booking_url(attendees), form) for _ in range(2))
    guest.cookies["w2meet_email"] = BEN
    decline(guest, first["Location"], "Ben")
    third = organizer.post(booking_url(attendees), form)

    assert first.status_code == 302
    assert first["Location"] == second["Location"] == third["Location"]
    markup = " ".join(read_markup(organizer.get(first["Location"])).split())
    assert '<bdi>Ben</bdi> <span class="small danger">Declined' in markup


def test_submitting_again_corrects_the_title_and_the_place(organizer: Client, attendees: Any, api_request: Any) -> None:
    form = read_form(organizer.get(booking_url(attendees)))

    first = organizer.post(booking_url(attendees), form | {"title": "Palns"})
    second = organizer.post(booking_url(attendees), form | {"title": "Plans", "place": "Room 5"})

    assert second["Location"] == first["Location"]
    event = api_request("GET", first["Location"].replace("event", "events")).json()
    assert (event["title"], event["place"]) == ("Plans", "Room 5")


@pytest.mark.parametrize(
    ("others", "expected"), [([BEN], "Europe/Berlin"), ([BEN, "dan@example.org"], "Europe/London")]
)
def test_link_without_timezone_uses_that_of_the_attendees_or_else_of_the_organizer(
    organizer: Client, attendees: Any, create_user: Any, api_request: Any, others: list[str], expected: str
) -> None:
    create_user("dan@example.org", timezone="Europe/London", availability=hours("09:00", "17:00"))
    organizer.cookies["w2meet_email"] = "dan@example.org"
    query = {"attendees": [ANN, *others], "start": TEN["start"], "end": TEN["end"], **MONDAYS}

    response = submit(organizer, f"/event/book?{urlencode(query, doseq=True)}")

    assert api_request("GET", response["Location"].replace("event", "events")).json()["timezone"] == expected


def test_link_without_timezone_takes_two_names_for_one_zone(organizer, attendees, api_request):
    for email, name in ((ANN, "Europe/Kiev"), (BEN, "Europe/Kyiv")):
        api_request("PATCH", f"/users/{email}", {"timezone": name})
    query = {"attendees": [ANN, BEN], "start": TEN["start"], "end": TEN["end"], **MONDAYS}

    response = submit(organizer, f"/event/book?{urlencode(query, doseq=True)}")

    assert api_request("GET", response["Location"].replace("event", "events")).json()["timezone"] == "Europe/Kyiv"


def test_page_announces_emails_if_they_are_sent(organizer: Client, attendees: Any, receive_emails: Any) -> None:
    assert "Everyone gets an invitation by email" in organizer.get(booking_url(attendees)).text


def test_only_one_of_two_concurrent_bookings_succeeds(attendees: Any, api_request: Any) -> None:
    browsers = [Client(enforce_csrf_checks=True) for _ in range(2)]
    forms = [read_form(browser.get(booking_url(attendees))) for browser in browsers]

    with ThreadPoolExecutor() as pool:
        responses = [*pool.map(lambda browser, form: browser.post(booking_url(attendees), form), browsers, forms)]

    assert sorted(response.status_code for response in responses) == [302, 409]
    assert get_busy_times(api_request, ANN) == ["07 09:00"]


def test_conflict_names_the_busy_attendees_and_links_to_find_a_time(
    organizer: Client, guest: Client, attendees: Any, settings: Any
) -> None:
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"suggestion-service": "http://localhost:8003"}
    book(guest, [BEN, CLEO])

    late = submit(organizer, booking_url(attendees), title="Plans")

    assert late.status_code == 409
    page = read_markup(late)
    assert "Ben and Cleo can’t come then" in page
    assert 'value="Plans"' in page, "the input is kept"
    [again] = re.findall(r'href="([^"]*)">Find another time', page)
    assert parse_qs(urlsplit(again.replace("&amp;", "&")).query) == {"attendees": attendees, "duration": ["60"]}


def test_unavailable_or_unknown_attendees_cannot_be_booked(organizer: Client, attendees: Any, api_request: Any) -> None:
    assert submit(organizer, booking_url(attendees, **EARLY)).status_code == 409
    for unusual in ({"if_free": "false"}, {"invite": "eve@example.com"}, {"booking": "interview"}):
        assert organizer.get(booking_url(attendees, **unusual)).status_code == 400
    unknown = organizer.get(booking_url([*attendees, "eve@example.com"]))
    assert (unknown.status_code, "eve@example.com" in unknown.text) == (404, True)
    past = {"start": "2020-01-06T10:00:00+01:00", "end": "2020-01-06T11:00:00+01:00"}
    assert "This time has passed." in organizer.get(booking_url(attendees, **past)).text
    assert get_busy_times(api_request, ANN) == []


@pytest.mark.quick
def test_link_cannot_query_the_availability_of_attendees(organizer: Client, attendees: Any, api_request: Any) -> None:
    rejected = api_request("POST", "/events/query", {"event": book(organizer, attendees).rpartition("/")[2]})

    assert rejected.status_code == 400
    assert [(error["field"], error["code"]) for error in rejected.json()["errors"]] == [("event", "booked")]


def test_declining_releases_the_reservation_and_is_shown_to_the_organizer(
    organizer: Client, guest: Client, attendees: Any, api_request: Any
) -> None:
    path = book(organizer, attendees)
    assert "Tell the organizer" in guest.get(path).text
    guest.cookies["w2meet_email"] = BEN
    assert ">Decline</button>" in guest.get(path).text

    decline(guest, path, "Ben")

    assert (get_busy_times(api_request, BEN), get_busy_times(api_request, ANN)) == ([], ["07 09:00"])
    assert re.search(r"Can’t come any more:</b>\s*Ben", organizer.get(path).text)
    assert "You declined this meeting." in guest.get(path).text


def test_visitor_cookie_does_not_identify_participants_of_polls(
    organizer: Client, guest: Client, attendees: Any
) -> None:
    path = create(organizer)
    save(organizer, path, "", week=BEN)
    guest.cookies["w2meet_email"] = BEN

    assert "(you)" not in guest.get(path).text


def test_organizer_reschedules_only_to_a_time_without_conflicts(
    organizer: Client, attendees: Any, api_request: Any
) -> None:
    path = book(organizer, attendees)

    late = reschedule(organizer, path, "2030-01-08T20:00")
    assert (late.status_code, "can’t come then" in late.text, "anyway" in late.text) == (409, True, False)
    assert get_busy_times(api_request, BEN) == ["07 09:00"]

    assert reschedule(organizer, path, "2030-01-08T14:30").status_code == 302
    assert get_busy_times(api_request, BEN) == ["08 13:30"]
    shown = api_request("GET", path.replace("event", "events")).json()
    assert (shown["dates"], shown["start"], shown["end"]) == (["2030-01-08"], "14:30", "15:30")
    assert reschedule(organizer, path, "2030-01-08T15:00").status_code == 302, "it does not conflict with itself"


@pytest.mark.quick
def test_api_applies_the_same_rules_to_a_page_booking(organizer: Client, attendees: Any, api_request: Any) -> None:
    path = book(organizer, attendees).replace("event", "events")
    key = organizer.cookies["w2meet_event"].value

    assert api_request("PUT", f"{path}/slot", EARLY, key).status_code == 409
    assert api_request("DELETE", f"{path}/slot", key=key).status_code == 409
    wider = api_request("PATCH", path, {"title": "Plans", "dates": ["2030-01-08"], "start": "00:00"}, key)
    assert [error["field"] for error in wider.json()["errors"]] == ["dates", "start"]
    everywhere = {"intervals": [{"date": "2030-01-07", "start": "00:00", "end": "24:00"}]}
    assert api_request("PUT", f"{path}/people/Eve", everywhere, key).status_code == 409
    assert api_request("PATCH", path, {"title": "Plans", "place": "Room 5"}, key).json()["title"] == "Plans"


def test_organizer_can_rename_invite_and_cancel(organizer: Client, attendees: Any, api_request: Any) -> None:
    path = book(organizer, [ANN, BEN])

    assert submit(organizer, f"{path}/change", title="Plans", place="Room 5").status_code == 302
    assert "Room 5" in organizer.get(path).text
    assert "<bdi>Plans</bdi>" in organizer.get(path).text
    form = read_form(organizer.get(path))
    for _ in range(2):
        assert organizer.post(f"{path}/invite", form | {"email": CLEO}).status_code == 302
    assert get_busy_times(api_request, CLEO) == ["07 09:00"]

    confirmation = organizer.post(f"{path}/change", read_form(organizer.get(path)) | {"delete": "1"})
    assert get_busy_times(api_request, CLEO) == ["07 09:00"]
    assert organizer.post(f"{path}/change", read_form(confirmation)).status_code == 302
    assert [get_busy_times(api_request, email) for email in attendees] == [[], [], []]


@pytest.mark.quick
def test_only_the_organizer_can_change_a_booking(
    organizer: Client, guest: Client, attendees: Any, api_request: Any
) -> None:
    path = book(organizer, [ANN, BEN])
    guest.cookies["w2meet_email"] = BEN
    form = read_form(guest.get(path))

    assert guest.post(f"{path}/invite", form | {"email": CLEO}).status_code == 403
    assert guest.post(f"{path}/change", form | {"delete": "1", "sure": "delete"}).status_code == 403
    assert guest.post(f"{path}/people", form | {"remove": "Ann", "sure": "remove"}).status_code == 403
    assert reschedule(guest, path, "2030-01-08T14:30").status_code == 403
    assert (get_busy_times(api_request, ANN), get_busy_times(api_request, CLEO)) == (["07 09:00"], [])


@pytest.mark.quick
def test_busy_or_unknown_users_cannot_be_invited(organizer: Client, guest: Client, attendees: Any) -> None:
    book(guest, [CLEO])
    path = book(organizer, [ANN, BEN])
    form = read_form(organizer.get(path))

    busy = organizer.post(f"{path}/invite", form | {"email": CLEO})
    assert (busy.status_code, "Cleo" in busy.text) == (409, True)
    assert organizer.post(f"{path}/invite", form | {"email": "eve@example.com"}).status_code == 404
    assert organizer.post(f"{path}/invite", form | {"email": "eve"}).status_code == 400
    poll = create(organizer)
    organizer.post(f"{poll}/invite", read_form(organizer.get(poll)) | {"email": CLEO})
    assert "Cleo" not in organizer.get(poll).text, "participants of a poll answer themselves"


def test_series_requires_each_attendee_to_be_free_at_least_once(
    organizer: Client, guest: Client, attendees: Any, api_request: Any
) -> None:
    book(guest, [BEN])
    path = book(organizer, attendees, **MONDAYS)

    assert get_busy_times(api_request, ANN) == ["07 09:00", "14 09:00", "21 09:00", "28 09:00"]
    assert submit(organizer, booking_url(attendees, **EARLY, **MONDAYS)).status_code == 409
    assert "then every week until Mon 28 Jan" in organizer.get(path).text


def test_series_can_skip_a_date_and_be_rescheduled(organizer: Client, attendees: Any, api_request: Any) -> None:
    path = book(organizer, attendees, **MONDAYS, skipped=["2030-01-14"])

    form = read_form(organizer.get(path))
    assert organizer.post(f"{path}/slot", form | {"skip": "2030-01-07"}).status_code == 302
    assert get_busy_times(api_request, ANN) == ["21 09:00", "28 09:00"]
    warning = reschedule(organizer, path, "2030-01-22T12:00")
    assert "The series loses Mon 28 Jan." in warning.text
    assert organizer.post(f"{path}/reschedule", read_form(warning)).status_code == 302
    assert get_busy_times(api_request, ANN) == ["22 11:00"]
    late = reschedule(organizer, path, "2030-02-05T12:00")
    assert (late.status_code, get_busy_times(api_request, ANN)) == (400, ["22 11:00"])


def test_participants_get_unique_names(organizer: Client, create_user: Any, api_request: Any) -> None:
    named = {"jo@example.org": "Jo", "jo2@example.org": "JO", "a/b@example.org": "R&D/Sales", "dots@example.org": ".."}
    for email, name in named.items():
        create_user(email, name=name, availability=hours("00:00", "24:00"))

    path = book(organizer, list(named)).replace("event", "events")

    names = {participant["name"] for participant in api_request("GET", path).json()["people"]}
    assert names == {"JO", "Jo (2)", "R&D Sales", ".. (2)"}


def test_meeting_of_a_whole_day_and_past_midnight(organizer: Client, create_user: Any, api_request: Any) -> None:
    always = [{"day": day, "start": "00:00", "end": "24:00"} for day in ("monday", "tuesday")]
    for email in (ANN, BEN):
        create_user(email, timezone="America/New_York", availability={"intervals": always})

    for start, length in (("2030-01-07T23:00:00+01:00", 2), ("2030-01-08T06:00:00+01:00", 24)):
        end = datetime.fromisoformat(start) + timedelta(hours=length)
        path = book(organizer, [ANN, BEN], start=start, end=end.isoformat())
        shown = api_request("GET", path.replace("event", "events")).json()
        assert shown["slot"] == {"start": start, "end": end.isoformat()}
    assert get_busy_times(api_request, ANN) == ["07 22:00", "08 05:00"]


def test_deleted_user_leaves_the_meeting(organizer: Client, attendees: Any, api_request: Any) -> None:
    path = book(organizer, attendees)

    assert api_request("DELETE", f"/users/{BEN}").status_code == 204

    assert "Ben</bdi>" not in organizer.get(path).text
    assert reschedule(organizer, path, "2030-01-08T14:30").status_code == 302


@pytest.mark.quick
def test_page_booking_is_in_the_feed_but_not_in_the_api_list(
    organizer: Client, attendees: Any, api_request: Any
) -> None:
    from user_service.contrib.bookings.services.feeds import renew_feed_secret  # noqa: PLC0415  needs the settings
    from user_service.store import users  # noqa: PLC0415

    book(organizer, attendees)
    renew_feed_secret(BEN, "")

    feed = api_request("GET", f"/users/{BEN}/bookings/{users.get(BEN).feed_secret}").content.decode()

    assert "SUMMARY:Ann\\, Ben and Cleo" in feed
    assert api_request("GET", f"/bookings?attendees={BEN}&start=2030-01-01&end=2030-02-01").json()["results"] == []


def test_bookings_are_limited_to_ten_per_user_and_minute(organizer: Client, attendees: Any) -> None:
    page = organizer.get(booking_url([ANN], **EARLY))

    started_at, attempts = time.monotonic(), 0
    while (response := organizer.post(booking_url([ANN], **EARLY), read_form(page))).status_code == 409:
        attempts += 1

    assert response.status_code == 429
    assert 10 <= attempts <= 10 + (time.monotonic() - started_at) / 6  # every 6 seconds allow one more


def extract_decline_path(text: str) -> str:
    """Return the path of the link that declines the meeting."""
    [path] = re.findall(r"http://localhost:8001(/event/\S+/mail\?stop=\S+)", text)
    return str(path)


@pytest.mark.quick
def test_attendees_get_an_invitation_with_a_link_to_decline(
    organizer: Client, guest: Client, attendees: Any, receive_emails: Any, api_request: Any
) -> None:
    organizer.cookies["w2meet_email"] = ANN
    path = book(organizer, attendees)

    messages = {message["To"]: text for message, text in receive_emails()}
    assert sorted(messages) == attendees
    assert all("Mon 7 Jan, 10:00 to 11:00 (Europe/Berlin)" in text for text in messages.values())
    for _ in range(2):
        assert ">Decline</button>" in guest.get(extract_decline_path(messages[BEN])).text
    assert get_busy_times(api_request, BEN) == ["07 09:00"], "scanners open links"
    assert "can’t come" in guest.post(extract_decline_path(messages[BEN]), {"remove": "Ben"}).text

    assert get_busy_times(api_request, BEN) == []
    notifications = {
        (message["To"], "METHOD:CANCEL" in message.as_string()): text for message, text in receive_emails()
    }
    assert notifications.keys() == {(BEN, True), (ANN, False)}
    assert "Ben declined this meeting." in notifications[ANN, False]
    assert re.search(r"Ben</bdi>\s+<span[^>]*>Declined<", organizer.get(path).text)


def test_unsubscribing_keeps_the_meeting(organizer: Client, guest: Client, attendees: Any, receive_emails: Any) -> None:
    path = book(organizer, attendees)
    [text] = [text for message, text in receive_emails() if message["To"] == BEN]

    assert guest.post(extract_decline_path(text)).status_code == 200

    assert receive_emails() == []
    assert "Ben</bdi>" in organizer.get(path).text


@pytest.mark.quick
def test_unsubscribe_link_is_resent_to_invited_addresses_only(
    organizer: Client, guest: Client, attendees: Any, receive_emails: Any
) -> None:
    path = book(organizer, [ANN, BEN])
    receive_emails()

    responses = [
        guest.post(f"{path}/mail", read_form(guest.get(path)) | {"email": email}).text.replace(email, "")
        for email in (BEN, CLEO)
    ]

    assert responses[0].partition("<main")[2] == responses[1].partition("<main")[2], "nobody learns who is invited"
    [(mail, text)] = receive_emails()
    assert mail["To"] == BEN
    assert ">Decline</button>" in guest.get(extract_decline_path(text)).text


def test_attendees_are_notified_of_rescheduling_and_cancellation(
    organizer: Client, attendees: Any, receive_emails: Any
) -> None:
    path = book(organizer, attendees)
    receive_emails()

    assert reschedule(organizer, path, "2030-01-08T14:30").status_code == 302
    assert {message["To"]: "Tue 8 Jan, 14:30" in text for message, text in receive_emails()} == dict.fromkeys(
        attendees, True
    )
    confirmation = organizer.post(f"{path}/change", read_form(organizer.get(path)) | {"delete": "1"})
    organizer.post(f"{path}/change", read_form(confirmation))
    assert [("METHOD:CANCEL" in message.as_string()) for message, _ in receive_emails()] == 3 * [True]


def test_declining_can_be_undone_on_the_page(
    organizer: Client, guest: Client, attendees: Any, api_request: Any
) -> None:
    path = book(organizer, attendees)
    guest.cookies["w2meet_email"] = BEN
    decline(guest, path, "Ben")
    page = guest.get(path)
    assert 'name="rejoin" value="Ben"' in page.text
    assert "Declined" not in Client().get(path).text.partition("<main")[2]

    assert guest.post(f"{path}/people", read_form(page) | {"rejoin": "Ben"}).status_code == 302

    assert get_busy_times(api_request, BEN) == ["07 09:00"]
    assert "Declined" not in organizer.get(path).text.partition("<main")[2]


def test_optional_attendee_who_is_busy_gets_no_invitation(organizer, guest, attendees, receive_emails):
    book(guest, [CLEO])
    receive_emails()

    book(organizer, [ANN, BEN], optional_attendees=CLEO)

    assert sorted(message["To"] for message, _ in receive_emails()) == [ANN, BEN]


def test_attendee_with_only_an_override_is_invited_in_the_time_zone_of_its_hours(
    organizer: Client, attendees: Any, create_user: Any, api_request: Any, receive_emails: Any
) -> None:
    create_user("dora@example.org")
    api_request("PUT", "/users/dora@example.org/overrides/2030-01-07", {"row": 24 * [1]})

    book(organizer, [ANN, "dora@example.org"])

    texts = {message["To"]: text for message, text in receive_emails()}
    assert "10:00 to 11:00 (Europe/Berlin)" in texts[ANN]
    assert "09:00 to 10:00 (UTC)" in texts["dora@example.org"]


def test_only_the_organizer_sees_the_emails_of_namesakes(
    organizer: Client, guest: Client, attendees: Any, api_request: Any
) -> None:
    for email in (BEN, CLEO):
        api_request("PATCH", f"/users/{email}", {"name": "Alex Kim"})
    path = book(organizer, attendees)

    def read_rows(browser: Client) -> dict[str, str]:
        section = read_markup(browser.get(path)).partition('id="people"')[2]
        return dict(re.findall(r'<bdi>([^<]*)</bdi></span> <span class="small">([^<]*)</span>', section))

    assert read_rows(organizer) == {
        "Ann": "Invited",
        "Alex Kim": f"{BEN} · Invited",
        "Alex Kim (2)": f"{CLEO} · Invited",
    }
    key = organizer.cookies["w2meet_event"].value
    assert (
        api_request("GET", f"{path.replace('event', 'events')}/people/Alex Kim (2)", None, key).json()["email"] == CLEO
    )
    assert not [email for email in attendees if email in guest.get(path).text]


def test_confirmations_give_the_emails_of_namesakes(organizer, attendees, api_request):
    for email in (BEN, CLEO):
        api_request("PATCH", f"/users/{email}", {"name": "Alex Kim"})
    pages = [organizer.get(booking_url(attendees))]
    later = {"start": "2030-01-07T11:00:00+01:00", "end": "2030-01-07T12:00:00+01:00"}

    pages.append(organizer.get(f"{book(organizer, attendees)}/reschedule", later))

    for page in pages:
        assert re.findall(r"<bdi>([^<]*)</bdi>: (\S+@[\w.]+)", page.text) == [("Alex Kim", BEN), ("Alex Kim (2)", CLEO)]
