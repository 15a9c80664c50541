"""Dora has marked Monday at 9:00 in Ann's poll. Her pages say if Ann makes it take her time twice, or not at all."""

import re
from dataclasses import replace
from html import unescape

import pytest
from cryptography.fernet import Fernet
from django.utils.html import strip_tags

from tests.support.access.tokens import ANN
from tests.support.pages.page_polls import BEN, SLOT, Poll, open_browser, press, read_text, submit_answer
from tests.support.pages.parsing import read_form
from user_service.access.models import Scope
from user_service.contrib.meetings import store
from user_service.contrib.meetings.services.reserved_time import hold_reservations
from user_service.contrib.notifications.tokens import make_unsubscribe_token

DORA, LAPTOP = "dora@example.org", "d" * 24
NINE = "monday.09"
SERIES = {"repeat": "weekly", "until": "2030-01-21"}
ALL_DAY = {"dates": ["2030-01-07", "2030-01-08"], "start": "00:00", "end": "24:00", "duration": 1440}
MARK = "You’re no longer free"


def at(start, end, day="01-07"):
    return {"start": f"2030-{day}T{start}:00Z", "end": f"2030-{day}T{end}:00Z"}


def whole_day(day):
    return {"start": f"2030-01-{day:02}T00:00:00Z", "end": f"2030-01-{day + 1:02}T00:00:00Z"}


def overlap(dates="7 Jan"):
    return f"This meeting overlaps another of your meetings on {dates}: decline one, or have it rescheduled."


def left_out(dates="7 Jan"):
    return f"This meeting takes place without you on {dates}."


def read_notes(browser, path):
    page = browser.get(path)
    assert page.status_code == 200
    notice = page.text.partition('id="reservations"')[2].partition("</div>")[0]
    notes = [unescape(strip_tags(note)) for note in re.findall("<p>(.*?)</p>", notice)]
    return notes + re.findall(r"This meeting takes place without you on .*?\.", read_text(page))


def list_marked_titles(browser):
    section = browser.get("/start").text.partition('id="upcoming"')[2].partition("</section>")[0]
    rows = re.findall("<li>(.*?)</li>", section)
    return sorted(re.search("<bdi>(.*?)</bdi>", row)[1] for row in rows if MARK in row)


@pytest.fixture
def dora(create_user, create_token):
    create_user(DORA, name="Dora")
    return create_token(DORA)


@pytest.fixture
def laptop(dora):
    return open_browser(LAPTOP, token=dora)


@pytest.fixture
def phone(dora):
    return open_browser(token=dora)


@pytest.fixture
def create_poll(api_request, ann, laptop):
    def create(free=NINE, **fields):
        poll = Poll(api_request, ann, **(fields if "dates" in fields else {"weekdays": ["monday"], **fields}))
        submit_answer(laptop, poll.path, free=free)
        return poll

    return create


@pytest.fixture
def poll(create_poll):
    return create_poll()


@pytest.fixture
def book(api_request, root):
    def book(**fields):
        body = {"title": "Interview", "attendees": [DORA], **SLOT, **fields}
        response = api_request("PUT", "/bookings/interview", root, body)
        assert response.status_code == 201, response.text

    return book


@pytest.mark.quick
def test_poll_that_is_scheduled_over_a_booking_tells_her_on_each_device(poll, laptop, phone, book):
    book()

    poll.schedule_anyway()

    assert read_notes(laptop, poll.path) == read_notes(phone, poll.path) == [overlap()]
    assert list_marked_titles(phone) == ["Interview", "Lunch"]


def test_two_polls_at_one_time_tell_her_until_she_declines_one(poll, create_poll, dora, phone):
    other = create_poll(title="Review")
    other.schedule_anyway()
    poll.schedule_anyway()
    assert read_notes(phone, poll.path) == read_notes(phone, other.path) == [overlap()]
    assert list_marked_titles(phone) == ["Lunch", "Review"]

    other.decline("Dora", dora)

    assert read_notes(phone, poll.path) == read_notes(phone, other.path) == list_marked_titles(phone) == []


def test_meeting_that_leaves_her_hours_is_not_reserved(poll, phone):
    poll.schedule_anyway()
    assert read_notes(phone, poll.path) == []

    poll.schedule_anyway(**at("10:00", "11:00"))

    assert read_notes(phone, poll.path) == [left_out()]


def test_series_names_the_dates_that_dst_moves_out_of_her_hours(create_poll, dora, phone):
    poll = create_poll(timezone="Europe/Berlin", start="14:00", end="18:00", free=[])
    hours = [{"day": "monday", "start": "09:00", "end": "10:00"}]
    poll.call("PUT", "/people/Dora", {"timezone": "America/New_York", "intervals": hours}, dora)

    poll.schedule_anyway(**at("14:00", "15:00", "03-04"), repeat="weekly", until="2030-04-08")

    assert read_notes(phone, poll.path) == [left_out("11 Mar, 18 Mar and 25 Mar")]


def test_meeting_that_she_is_left_out_of_overlaps_nothing(poll, phone, book):
    poll.schedule_anyway(**at("10:00", "11:00"))

    book(**at("10:00", "11:00"))

    assert read_notes(phone, poll.path) == [left_out()]


@pytest.mark.parametrize("free", ["monday.10", []], ids=["outvoted", "no time suits"])
@pytest.mark.parametrize("series", [{}, SERIES], ids=["single", "series"])
def test_she_can_decline_a_meeting_that_she_is_left_out_of(create_poll, phone, free, series):
    poll = create_poll(free=free)
    poll.schedule_anyway(**series)
    page = phone.get(poll.path)
    assert "takes place without you" in read_text(page)

    page = press(phone, page, "Decline series" if series else "Decline")
    phone.post(page.wsgi_request.path, read_form(page))

    assert read_notes(phone, poll.path) == []


def test_organizer_is_not_advised_to_decline(poll, ann, book):
    browser = open_browser(token=ann)
    submit_answer(browser, poll.path, free=NINE)
    book(attendees=[ANN])

    poll.schedule_anyway()

    advice = "This meeting overlaps another of your meetings on 7 Jan. You can choose another time."
    assert read_notes(browser, poll.path) == [advice]
    assert "Choose another time" in read_text(browser.get(poll.path))


def test_year_of_dates_is_cut_short(poll, phone):
    poll.schedule_anyway(**at("10:00", "11:00"), repeat="weekly", until="2030-12-30")

    assert read_notes(phone, poll.path) == [left_out("7 Jan, 14 Jan, 21 Jan, 28 Jan and 48 more")]


def test_declined_skipped_and_past_dates_are_omitted(poll, laptop, book, create_token, time_machine):
    book(repeat="weekly", until="2030-01-28")
    poll.schedule_anyway(repeat="weekly", until="2030-01-28", skipped=["2030-01-14"])
    laptop.post(f"{poll.path}/absences", {"person": "Dora", "miss": "2030-01-21"})

    time_machine.move_to("2030-01-08T00:00:00Z")
    phone = open_browser(token=create_token(DORA, days=60))
    assert read_notes(phone, poll.path) == [overlap("28 Jan")]
    time_machine.move_to("2030-01-29T00:00:00Z")
    assert read_notes(phone, poll.path) == []


def test_list_names_the_first_overlap_if_a_series_shows_another_date(poll, phone, book):
    book(**at("09:30", "10:30"), repeat="fortnightly", until="2030-02-04")

    poll.schedule_anyway(**at("09:00", "10:00", "01-14"), repeat="weekly", until="2030-02-04")

    assert read_notes(phone, poll.path) == [overlap("21 Jan and 4 Feb")]
    assert re.findall('"chip conflict">(.*?)<', phone.get("/start").text) == [f"{MARK} on 21 Jan"] * 2


def test_dates_are_those_of_her_browser(poll, phone):
    poll.schedule_anyway(**at("10:00", "11:00"))
    phone.cookies["w2meet_zone"] = "Pacific/Pago_Pago"

    assert read_notes(phone, poll.path) == [left_out("6 Jan")]


@pytest.mark.parametrize("slot", [at("08:00", "09:00"), at("10:00", "11:00")], ids=["before", "after"])
def test_meetings_that_only_touch_do_not_overlap(poll, phone, book, slot):
    book(**slot, buffer=15, if_free=False)

    poll.schedule_anyway()

    assert read_notes(phone, poll.path) == list_marked_titles(phone) == []


def test_synced_calendar_is_no_overlap(api_request, poll, dora, phone):
    busy = {"kind": "busy", "intervals": [at("08:30", "09:30")]}
    assert api_request("PUT", f"/users/{DORA}/calendars/work", dora, busy).status_code < 300

    poll.schedule_anyway()

    assert read_notes(phone, poll.path) == list_marked_titles(phone) == []


def test_hold_of_a_booking_in_progress_is_no_overlap(poll, create_poll, phone):
    poll.schedule_anyway()
    other, seen = create_poll(), []

    def commit(_token):
        seen.append(read_notes(phone, poll.path) + list_marked_titles(phone))
        return other.stored

    hold_reservations(other.id, {DORA: poll.stored.event.meetings}, lambda: False, commit)

    assert seen == [[]]


def test_whole_day_is_compared_in_her_time_zone(api_request, create_poll, dora, phone, book):
    api_request("PATCH", f"/users/{DORA}", dora, {"timezone": "Asia/Tokyo"})
    poll = create_poll(free="2030-01-07.24", **ALL_DAY)
    book(**at("16:00", "17:00"), if_free=False)  # on 8 January in Tokyo

    poll.schedule_anyway(**whole_day(7))
    assert read_notes(phone, poll.path) == list_marked_titles(phone) == []
    poll.schedule_anyway(**whole_day(8))
    assert read_notes(phone, poll.path) == [left_out("8 Jan")]


def test_whole_days_in_a_row_stay_reserved_and_apart_after_she_moves(api_request, create_poll, dora, phone):
    polls = {day: create_poll(free=f"2030-01-{day:02}.24", **ALL_DAY) for day in (7, 8)}
    for day, poll in polls.items():
        poll.schedule_anyway(**whole_day(day))

    api_request("PATCH", f"/users/{DORA}", dora, {"timezone": "Asia/Tokyo"})

    assert read_notes(phone, polls[7].path) == read_notes(phone, polls[8].path) == list_marked_titles(phone) == []


def test_whole_day_across_the_date_line_does_not_overlap_the_day_before(api_request, create_poll, dora, phone, book):
    api_request("PATCH", f"/users/{DORA}", dora, {"timezone": "Pacific/Auckland"})
    poll = create_poll(free="2030-01-08.24", timezone="Pacific/Pago_Pago", **ALL_DAY)
    book(**at("00:00", "01:00"), if_free=False)  # on 7 January in Auckland

    poll.schedule_anyway(start="2030-01-08T11:00:00Z", end="2030-01-09T11:00:00Z")

    assert read_notes(phone, poll.path) == list_marked_titles(phone) == []


def test_second_answer_of_hers_reserves_without_an_overlap(poll, root, laptop, phone):
    poll.call("PUT", "/people/Zed", {"email": DORA}, root)

    for slot in (SLOT, at("11:00", "12:00")):
        poll.schedule_anyway(**slot)
        assert read_notes(laptop, poll.path) == read_notes(phone, poll.path) == list_marked_titles(phone) == []


def test_owner_that_1_19_has_stored_is_told_that_nothing_is_reserved(poll, phone):
    owned = poll.stored.get_participant("Dora")
    stored = owned.with_answer(replace(owned.marks, owner=owned.owner._replace(email="")))
    store.update(poll.id, lambda old: old.with_participant("Dora", stored))

    poll.schedule_anyway()

    [note] = read_notes(phone, poll.path)
    assert note.startswith("This poll doesn’t reserve your time on 7 Jan.")


def test_organizer_is_told_of_her_own_hours_only(poll, ann):
    browser = open_browser(token=ann)
    submit_answer(browser, poll.path, free="monday.10")

    poll.schedule_anyway()
    assert read_notes(browser, poll.path) == [left_out()]
    assert read_notes(browser, f"{poll.path}?person=Dora") == []
    poll.schedule_anyway(**at("10:00", "11:00"))
    assert read_notes(browser, poll.path) == []


@pytest.mark.quick
def test_no_other_visitor_learns_anything(poll, phone, *, ann, bob, root, dora, book, create_token, settings):
    store.update(
        poll.id, lambda old: old.with_participant("Dora", replace(old.get_participant("Dora"), notification_email=DORA))
    )
    book()
    poll.schedule_anyway(**SERIES)
    assert read_notes(phone, poll.path) == [overlap()]
    settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
    hers, email_link = f"{poll.path}?person=Dora", f"{poll.path}/mail?stop={make_unsubscribe_token(poll.id, DORA)}"
    visits = {
        "a stranger": (open_browser(), poll.path),
        "another user": (open_browser(token=bob), hers),
        "an administrator": (open_browser(token=root), hers),
        "the organizer's login": (open_browser(token=ann), poll.path),
        "the organizer's login, editing her": (open_browser(token=ann), hers),
        "the organizer's key, editing her": (open_browser(poll.key), hers),
        "the organizer's key in her browser": (open_browser(poll.key, token=dora), poll.path),
        "the organizer's key in her browser, editing her": (open_browser(poll.key, token=dora), hers),
        "her key": (open_browser(LAPTOP), poll.path),
        "her key beside another login": (open_browser(LAPTOP, token=bob), poll.path),
        "her key beside a read-only token": (open_browser(LAPTOP, token=create_token(DORA, Scope.FREEBUSY)), poll.path),
        "her email's link": (open_browser(), email_link),
        "a guest's key in her browser": (open_browser(BEN, LAPTOP, token=dora), poll.path),
        "a guest's tab in her browser": (open_browser(LAPTOP, BEN, token=dora), f"{poll.path}?as=Ben"),
        "a new guest in her browser": (open_browser("e" * 24, LAPTOP, token=dora), f"{poll.path}?new"),
    }

    def is_told(browser, path):
        page = browser.get(path)
        assert page.status_code == 200
        return bool(re.search("overlap|poll doesn’t reserve your|longer free|n’t free", read_text(page)))

    assert [visitor for visitor, visit in visits.items() if is_told(*visit)] == []
    settings.IS_OPEN = True
    assert not is_told(open_browser(LAPTOP, token=dora), poll.path)
