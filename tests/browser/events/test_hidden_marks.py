"""A save changes only the cells that its grid showed, and only the fields whose stored value its form showed."""

from datetime import timedelta

import pytest
from playwright.sync_api import expect

from tests.support.browsers.browser import TIMEZONE
from tests.support.browsers.event_page import DAY, Event, hour_cell, paint, stop_updates

pytestmark = pytest.mark.extended

NEXT_DAY = DAY + timedelta(days=1)
DATES = [str(DAY), str(NEXT_DAY)]


@pytest.mark.parametrize("timezone", [TIMEZONE, "UTC"])
@pytest.mark.parametrize("change", [{"dates": DATES[1:]}, {"start": "10:30"}], ids=["day", "hours"])
def test_marks_return_with_the_hours_that_the_organizer_had_removed(open_page, system, change, timezone):
    poll = Event(system, dates=DATES)
    key = poll.answer("Dora", "09:00", "12:00")
    poll.call("PATCH", **change)
    page = open_page(f"{poll.link}#{key}", timezone_id=timezone)

    hour_cell(page, "14:00", NEXT_DAY).click()
    expect(page.locator("[data-state]")).to_have_text("Saved")
    poll.call("PATCH", dates=DATES, start="09:00")

    page.goto(f"{poll.link}?clock=event")
    for time in ("09:00", "10:00", "11:00"):
        expect(hour_cell(page, time)).to_have_attribute("data-cell", "free")
    expect(page.locator("[name=free]:checked")).to_have_count(4)


def test_first_mark_is_refused_if_the_poll_has_switched_to_weekdays(open_page, system):
    poll = Event(system)
    page = open_page(poll.link, timezone_id=TIMEZONE)
    page.get_by_label("Your name", exact=True).fill("Dora")
    stop_updates(page, poll)
    poll.call("PATCH", weekdays=[f"{DAY:%A}".lower()])

    hour_cell(page, "12:00").click()

    expect(page.locator("[data-state]")).to_contain_text("Your last marks were not saved.")
    assert poll.participant_names == []


def test_mark_is_refused_if_the_poll_has_switched_to_whole_days(open_page, system):
    poll = Event(system)
    page = open_page(poll.link, timezone_id=TIMEZONE)
    page.get_by_label("Your name", exact=True).fill("Dora")
    stop_updates(page, poll)  # before the save, which starts an update
    paint(page, "10:00")
    poll.call("PATCH", start="00:00", end="24:00", duration=1440)

    hour_cell(page, "12:00").click()

    expect(page.locator("[data-state]")).to_contain_text("Your last marks were not saved.")
    poll.call("PATCH", dates=[str(DAY)], start="09:00", end="17:00", duration=60)
    assert poll.hours("Dora") == ["10:00-11:00"]


def test_outdated_edit_form_is_shown_again_with_both_values(open_page, system):
    poll = Event(system)
    page = open_page(poll.organizer_link, timezone_id=TIMEZONE)
    page.get_by_role("link", name="Edit poll").click()
    expect(page.get_by_label("Title")).to_have_value("Team lunch")
    poll.call("PATCH", title="Dinner", dates=DATES, duration=120)

    page.get_by_role("button", name="Save", exact=True).click()

    alert = page.get_by_role("alert")
    expect(alert).to_contain_text("Title: “Dinner” is saved now, and this form has “Team lunch”.")
    expect(alert).to_contain_text(f"Dates: “{DAY:%-d %b}, {NEXT_DAY:%-d %b}” is saved now")
    expect(alert).to_contain_text("How long: “2 hours” is saved now, and this form has “1 hour”.")
    assert poll.call("GET")["title"] == "Dinner"
    page.get_by_label("How long?").select_option("120")
    page.get_by_role("button", name="Save", exact=True).click()
    expect(page.get_by_role("heading", level=1)).to_have_text("Team lunch")
    stored = poll.call("GET")
    assert (stored["dates"], stored["duration"]) == ([str(DAY)], 120)
