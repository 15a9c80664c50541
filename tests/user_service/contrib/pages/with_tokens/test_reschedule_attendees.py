"""Booking and rescheduling through *Find a time*, with attendees who are optional, have declined, or are hidden."""

import html
import re
from dataclasses import replace
from urllib.parse import parse_qs, urlencode, urlsplit

import pytest
from django.test import Client

from common.api import authentication
from tests.support.access.tokens import ANN, BOB, http_get
from tests.support.pages.page_bookings import get_busy_times
from tests.support.pages.page_polls import read_text
from tests.support.pages.parsing import read_form
from user_service.contrib.meetings import store
from user_service.contrib.meetings.identifiers import hash_key

CLEO = "cleo@example.org"
MONDAYS = {"repeat": "weekly", "until": "2030-01-28"}  # everyone is free on Mondays from 9 to 12


def at(day, start="09:00", end="10:00"):
    return {"start": f"2030-01-{day:02}T{start}:00Z", "end": f"2030-01-{day:02}T{end}:00Z"}


def browse(token):
    browser = Client(headers={"Sec-Fetch-Site": "same-origin"})
    browser.cookies[authentication.SESSION_COOKIE] = token
    return browser


def get_links(page, label):
    return [html.unescape(url) for url in re.findall(rf'href="([^"]*)"[^>]*>{label}</a>', page.text)]


def get_offered_starts(page):
    """Return the starts in the selects and the links of a search, such as `07T09:00`."""
    linked = [parse_qs(urlsplit(url).query)["start"][0] for url in get_links(page, "Move here")]
    return {start[8:16] for start in (*linked, *re.findall(r'<option value="(2030[^"]*)"', page.text))}


@pytest.fixture
def cleo(create_user, create_token):
    create_user(CLEO, name="Cleo")
    return create_token(CLEO)


@pytest.fixture
def team(ann, bob, cleo, *, root, api_request, suggestions, settings):
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"suggestion-service": suggestions.url}

    class Team:
        """Ann organizes."""

        browser = browse(ann)

        def find(self, query):
            page = http_get(suggestions, f"/find?{query}", ann)
            assert page.status_code == 200, read_text(page)
            return page

        def get_booking_url(self, **params):
            """Search with Cleo as an optional attendee, and return the link of the first suggestion."""
            search = {"attendees": [ANN, BOB], "optional_attendees": CLEO, "start": "2030-01-07", "timezone": "UTC"}
            page = self.find(urlencode(search | {"last_day": "2030-01-28"} | params, doseq=True))
            return f"/event/book?{urlsplit(get_links(page, 'Book')[0]).query}"

        def submit(self, url):
            return self.browser.post(url, read_form(self.browser.get(url)))

        def book(self, **fields):
            query = urlencode({"attendees": [BOB, CLEO], "timezone": "UTC"} | at(7) | fields, doseq=True)
            return self.submit(f"/event/book?{query}")["Location"]

        def get_search(self, path, query=""):
            return urlsplit(self.browser.get(f"{path}/reschedule?{query}")["Location"]).query

        def open_suggestion(self, path, **params):
            return self.browser.get(f"{path}/reschedule?{urlencode(params)}")

        def confirm(self, page):
            action = re.search(r'method="post" action="([^"]*reschedule[^"]*)"', page.text)[1]
            return self.browser.post(action, read_form(page))

        def set_hours(self, email, day, *intervals):
            body = {"intervals": [{"start": start, "end": end} for start, end in intervals]}
            assert api_request("PUT", f"/users/{email}/overrides/2030-01-{day:02}", root, body).status_code < 300

        def get_busy_times(self, email):
            token = {BOB: bob, CLEO: cleo}[email]  # Bob may share with nobody
            return get_busy_times(lambda method, path, body: api_request(method, path, token, body), email)

    return Team()


def decline(token, path, name):
    assert browse(token).post(f"{path}/people", {"remove": name, "sure": "remove"}).status_code == 302


def test_reschedule_finds_a_time_although_an_optional_attendee_is_away(team):
    path = team.submit(team.get_booking_url())["Location"]
    assert team.get_busy_times(CLEO) == ["07 09:00"]
    for day in (7, 14):
        team.set_hours(CLEO, day)

    search = team.find(team.get_search(path))
    assert "Missing: Cleo (optional)" in read_text(search)
    assert "14T09:00" in get_offered_starts(search)

    page = team.open_suggestion(path, **at(14))
    assert "Cleo is optional and isn’t free then" in read_text(page)
    assert team.confirm(page).status_code == 302
    assert [team.get_busy_times(email) for email in (BOB, CLEO)] == [["14 09:00"], []]

    assert team.confirm(team.open_suggestion(path, **at(21))).status_code == 302
    assert team.get_busy_times(CLEO) == ["21 09:00"]
    assert parse_qs(team.get_search(path))["optional_attendees"] == [CLEO]


def test_date_moves_without_an_optional_attendee_who_is_busy(team):
    path = team.submit(team.get_booking_url(repeat="weekly"))["Location"]
    team.set_hours(CLEO, 14, ("09:00", "10:00"))

    page = team.open_suggestion(path, date="2030-01-14", **at(14, "11:00", "12:00"))

    assert "Cleo is optional and isn’t free then" in read_text(page)
    assert team.confirm(page).status_code == 302
    assert "14 11:00" in team.get_busy_times(BOB)
    assert team.get_busy_times(CLEO) == ["07 09:00", "21 09:00", "28 09:00"]


def test_meeting_is_booked_without_an_optional_attendee_who_got_busy(team, cleo):
    url = team.get_booking_url()
    form = read_form(team.browser.get(url))
    team.set_hours(CLEO, 7)
    assert "Cleo is optional and isn’t free then" in read_text(team.browser.get(url))

    booked = team.browser.post(url, form)

    assert booked.status_code == 302
    assert [team.get_busy_times(email) for email in (BOB, CLEO)] == [["07 09:00"], []]
    assert "Cleo Can’t come" in read_text(team.browser.get(booked["Location"]))
    assert browse(cleo).post(f"{booked['Location']}/people", {"rejoin": "Cleo"}).status_code == 409


def test_optional_attendee_who_is_busy_at_the_first_time_is_invited_by_a_move(team):
    team.set_hours(CLEO, 7)
    url = team.get_booking_url(last_day="2030-01-07")
    assert team.browser.get(url).context["names"] == ["Ann", "Bob"]

    path = team.submit(url)["Location"]

    assert team.get_busy_times(CLEO) == []
    assert team.browser.get(path).context["event"].title == "Ann and Bob"
    assert team.confirm(team.open_suggestion(path, **at(14))).status_code == 302
    assert team.get_busy_times(CLEO) == ["14 09:00"]


def test_only_her_own_decline_is_shown_as_declined(team, bob, cleo):
    path = team.submit(team.get_booking_url())["Location"]
    laptop = browse(cleo)
    laptop.get(path)
    for day in (14, 21):
        team.set_hours(CLEO, day)
    team.confirm(team.open_suggestion(path, **at(14)))
    decline(bob, path, "Bob")

    organizer, own = read_text(team.browser.get(path)), read_text(browse(cleo).get(path))
    next_move = read_text(team.open_suggestion(path, **at(21)))
    removal = read_text(team.browser.post(f"{path}/people", {"remove": "Cleo"}))

    assert "Bob Declined" in organizer
    assert "Cleo Can’t come" in organizer
    assert "Cleo (you) Can’t come" in own
    assert "Cleo can’t come." in next_move
    assert "Can’t come" in read_text(laptop.get("/start"))
    assert all("eclined" not in text for text in (own, next_move, removal))
    assert laptop.get(f"{path}/calendar").status_code == 409


@pytest.mark.parametrize("has_declined", [False, True])
def test_move_that_overlaps_the_old_time_invites_her_unless_she_has_declined(team, cleo, has_declined):
    url = team.get_booking_url()
    team.set_hours(CLEO, 7, ("09:00" if has_declined else "09:30", "12:00"))
    path = team.submit(url)["Location"]
    if has_declined:
        decline(cleo, path, "Cleo")

    offered = team.find(f"{team.get_search(path)}&end=2030-01-08")
    team.confirm(team.open_suggestion(path, **at(7, "09:30", "10:30")))

    [complete] = [item for item in offered.text.split("<li>") if "All 3 can come" in item]
    assert re.search(r'datetime="2030-01-07T(.{5})', complete)[1] == ("10:00" if has_declined else "09:30")
    assert team.get_busy_times(CLEO) == ([] if has_declined else ["07 09:30"])


def test_optional_attendee_who_cannot_come_does_not_block_a_restored_date(team):
    for day in (7, 14, 21, 28):
        team.set_hours(CLEO, day)
    path = team.book(attendees=[BOB], optional_attendees=[CLEO], skipped="2030-01-14", **MONDAYS)

    assert team.browser.post(f"{path}/slot", {"hold": "2030-01-14"}).status_code == 302
    assert (len(team.get_busy_times(BOB)), team.get_busy_times(CLEO)) == (4, [])


def test_rejected_booking_links_to_the_same_search(team):
    url = team.get_booking_url(duration=90)
    team.set_hours(BOB, 7)

    [link] = get_links(team.submit(url), "Find another time")

    search = parse_qs(urlsplit(link).query)
    assert (search["attendees"], search["optional_attendees"], search["duration"]) == ([ANN, BOB], [CLEO], ["90"])
    assert (search["start"], search["end"]) == (["2030-01-07"], ["2030-01-29"])


def test_organizer_is_never_optional(team):
    url = team.get_booking_url(attendees=[BOB], optional_attendees=ANN)
    team.set_hours(ANN, 7)

    assert team.submit(url).status_code == 409


@pytest.mark.parametrize("buffer", [0, 15])
def test_attendee_who_declined_is_missing_at_times_that_keep_the_decline(team, bob, buffer):
    path = team.book(buffer=buffer)
    decline(bob, path, "Bob")

    search = team.find(f"{team.get_search(path)}&end=2030-01-08")

    [complete] = [item for item in search.text.split("<li>") if "All 3 can come" in item]
    assert re.findall(r'<time datetime="2030-01-07T(\d\d:\d\d)', complete) == ["10:00", "12:00"]
    overlapping = team.open_suggestion(path, **at(7, "09:30", "10:30"))
    assert "Bob has declined." in read_text(overlapping)
    assert "has declined" not in read_text(team.open_suggestion(path, **at(7, "10:00", "11:00")))


def test_declined_date_counts_as_missed_at_times_that_keep_the_decline(team, bob):
    path = team.book(**MONDAYS)
    assert browse(bob).post(f"{path}/absences", {"person": "Bob", "miss": "2030-01-14"}).status_code == 302

    starts = get_offered_starts(team.find(team.get_search(path)))

    assert min(starts) == "07T10:00"


def test_attendee_who_declined_and_unsubscribed_is_not_searched_for(team, bob):
    path = team.book()
    decline(bob, path, "Bob")
    store.update(
        path.rpartition("/")[2],
        lambda old: old.map_participants(lambda other: replace(other, unsubscribed_digest=hash_key(other.email))),
    )

    assert "optional_attendees" not in parse_qs(team.get_search(path))


@pytest.mark.parametrize(
    ("series", "date", "remaining"),
    [({}, {}, []), (MONDAYS, {}, []), (MONDAYS, {"date": "2030-01-07"}, ["14 09:00", "21 09:00", "28 09:00"])],
    ids=["single", "series", "one date"],
)
def test_meeting_moves_without_an_attendee_who_no_longer_shares(team, bob, api_request, series, date, remaining):
    path = team.book(**series)
    assert api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "nobody"}).status_code == 200

    query = team.get_search(path, urlencode(date))
    assert "bob" not in query
    assert "07T11:00" in get_offered_starts(team.find(query))
    page = team.open_suggestion(path, **date, **at(7, "11:00", "12:00"))
    assert "Bob no longer shares their availability with you" in read_text(page)
    assert team.get_busy_times(BOB)[0] == "07 09:00"

    assert team.confirm(page).status_code == 302
    assert (team.get_busy_times(CLEO)[0], team.get_busy_times(BOB)) == ("07 11:00", remaining)


def test_shorter_meeting_keeps_an_attendee_who_no_longer_shares(team, bob, api_request):
    path = team.book()
    assert api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "nobody"}).status_code == 200

    assert team.confirm(team.open_suggestion(path, **at(7, end="09:30"))).status_code == 302
    assert team.get_busy_times(BOB) == ["07 09:00"]


def test_series_is_not_offered_its_current_time_from_another_date(team):
    path = team.book(**MONDAYS)

    starts = get_offered_starts(team.find(f"{team.get_search(path)}&start=2030-01-14"))

    assert min(starts) == "14T09:15"


@pytest.mark.parametrize("duration", [60, 90], ids=["suggestion", "alternative"])
def test_current_time_is_not_listed_if_no_other_works(team, duration):
    path = team.book()
    team.set_hours(BOB, 7, ("09:00", "10:00"))

    page = team.find(f"{team.get_search(path)}&end=2030-01-08&duration={duration}")

    assert 'class="meetings"' not in page.text
    assert ("Only the current time works." in read_text(page)) == (duration == 60)


def test_outdated_suggestion_of_the_current_time_says_so(team):
    page = team.open_suggestion(team.book(), **at(7))

    assert "This is the current time." in read_text(page)
    assert "Reschedule to this time?" not in read_text(page)


@pytest.mark.usefixtures("mail_server")
def test_moving_a_date_does_not_say_that_a_busy_attendee_has_declined(team):
    team.set_hours(CLEO, 14)
    path = team.book(**MONDAYS)

    text = read_text(team.open_suggestion(path, date="2030-01-14", **at(14, "11:00", "12:00")))

    assert "Cleo can’t come, and won’t get an email." in text
    assert "declined" not in text
