"""The organizer's actions on the event page, and their confirmations."""

import csv
import re
from datetime import date, timedelta
from typing import Any

import pytest
import requests
from playwright.sync_api import Page, expect

from tests.support.browsers.browser import PHONE, SWITCH_TAB, TIMEZONE, OpenPage
from tests.support.browsers.event_page import (
    DAY,
    Event,
    answer,
    choose_start,
    install_fake_clock,
    now,
    open_heatmap,
    schedule_button,
    stop_updates,
)
from tests.support.system.servers import System, eventually
from tests.support.users import factories

pytestmark = pytest.mark.extended


@pytest.fixture
def event(system: System) -> Event:
    """A lunch on one day."""
    return Event(system)


def test_new_answers_appear_without_a_reload(open_page: OpenPage, event: Event) -> None:
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    answer(page, "Ann", "10:00", "11:00")
    expect(page.locator("#best li").first).to_contain_text("between 10:00 and 12:00")

    event.answer("Ben", "11:00", "13:00")
    page.evaluate(SWITCH_TAB)  # as when returning to the tab

    expect(page.get_by_role("heading", name="2 people have answered")).to_be_visible()
    expect(page.locator("#best li").first).to_contain_text("11:00 to 12:00")
    schedule_button(page).click()
    expect(page.locator(".agreed")).to_contain_text("11:00 to 12:00")


def test_new_answers_preserve_the_visible_week_of_the_heatmap(open_page: OpenPage, system: System) -> None:
    days = [DAY + timedelta(days=number) for number in range(21)]
    event = Event(system, dates=[str(day) for day in days])
    event.answer("Ann", "10:00", "12:00", days[-1])
    page = open_page(event.link, timezone_id=TIMEZONE)
    open_heatmap(page)
    later = page.locator("#heatmap").get_by_role("button", name="Later days")
    later.click()
    while later.is_enabled():
        later.click()
    page.get_by_role("heading", level=1).click()  # a section is not updated while it is in use

    event.answer("Ben", "10:00", "12:00", days[-1])
    page.evaluate(SWITCH_TAB)

    both = page.locator("#heatmap").get_by_role("button", name=re.compile("2 of 2 who have answered can come"))
    expect(both.first).to_be_visible()


def test_new_answers_preserve_a_typed_time(open_page: OpenPage, system: System) -> None:
    event = Event(system, min_attendees=5)
    event.answer("Ben", "10:00", "12:00")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    page.get_by_text("Schedule another time").click()
    start = page.locator("#id_begin")
    start.fill(f"{DAY}T18:00")
    page.get_by_role("heading", level=1).click()

    event.answer("Cleo", "10:00", "12:00")
    page.evaluate(SWITCH_TAB)

    expect(page.get_by_text("2 have answered so far")).to_be_visible()
    expect(start).to_have_value(f"{DAY}T18:00")


def test_new_answers_preserve_the_selected_start(open_page: OpenPage, event: Event) -> None:
    event.answer("Ben", "09:00", "17:00")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    install_fake_clock(page)
    choose_start(page, "11:15")

    event.answer("Cleo", "10:00", "13:00")
    page.clock.fast_forward(90_000)
    expect(page.locator("#best li").first).to_contain_text("Both people who answered can come")
    expect(page.locator("#best option:checked")).to_have_text("11:15 to 12:15")
    schedule_button(page).click()

    expect(page.locator(".agreed .time")).to_contain_text("11:15 to 12:15")


def test_new_answers_keep_every_selection_and_what_is_open(open_page: OpenPage, system: System) -> None:
    event = Event(system, dates=[str(DAY), str(DAY + timedelta(days=1))])
    event.answer("Ben", "10:00", "13:00")
    event.answer("Cleo", "10:00", "13:00", DAY + timedelta(days=1))
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    install_fake_clock(page)
    page.locator("#best select").first.select_option(label="11:15 to 12:15")
    page.locator("#best select").last.select_option(label="10:30 to 11:30")
    page.locator("#personal summary").click()

    event.answer("Dan", "10:00", "13:00")
    page.clock.fast_forward(90_000)
    expect(page.locator("#best li").first).to_contain_text("2 can come")
    expect(page.locator("#personal")).to_have_attribute("open", "")

    page.get_by_role("heading", level=1).click()  # the visitor is active, but not in the suggestions
    event.answer("Eve", "10:00", "13:00", DAY + timedelta(days=1))
    page.evaluate(SWITCH_TAB)
    expect(page.locator("#best li").nth(1)).to_contain_text("2 can come")
    expect(page.locator("#best option:checked")).to_have_text(["11:15 to 12:15", "10:30 to 11:30"])


def test_each_suggestion_schedules_its_own_start(open_page: OpenPage, system: System) -> None:
    event = Event(system, dates=[str(DAY), str(DAY + timedelta(days=1))], start="18:00", end="23:00", duration=120)
    event.answer("Ben", "18:00", "23:00")
    event.answer("Cleo", "18:00", "23:00", DAY + timedelta(days=1))
    page = open_page(event.organizer_link, timezone_id=TIMEZONE, **PHONE | {"viewport": {"width": 390, "height": 664}})
    first, second = (page.locator("#best li").nth(number) for number in range(2))
    expect(first.get_by_role("button", name=f"Schedule: {DAY:%a %-d %b}")).to_be_in_viewport()
    expect(first.locator("option")).to_have_count(13)  # every quarter of an hour from 18:00 to 21:00

    second.get_by_role("combobox").select_option(label="20:30 to 22:30")
    first.get_by_role("combobox").select_option(label="19:00 to 21:00")
    second.get_by_role("button").tap()

    expect(page.locator(".agreed .time")).to_have_text(
        f"Scheduled: {DAY + timedelta(days=1):%a %-d %b}, 20:30 to 22:30"
    )


def test_organizer_expands_the_grid_to_answer_after_others(open_page: OpenPage, system: System) -> None:
    days = [DAY + timedelta(days=number) for number in range(7)]
    event = Event(system, dates=list(map(str, days)))
    event.answer("Ben", "10:00", "12:00")
    guest, organizer = (open_page(link, timezone_id=TIMEZONE) for link in (event.link, event.organizer_link))
    expect(organizer.get_by_label("Your name", exact=True)).to_be_hidden()

    organizer.get_by_text("Add my availability").click()

    columns = "#answer thead th:visible"
    expect(organizer.locator(columns)).to_have_count(guest.locator(columns).count())
    answer(organizer, "Ann", "10:00")
    expect(organizer.locator("#best li").first).to_contain_text("Both people who answered can come")


def get_primary_buttons(page: Page) -> list[str]:
    """Return the labels of the primary buttons."""
    buttons = page.locator("main button:visible:not(.link, table *, details *)")
    return buttons.evaluate_all(
        "all => all.filter(each => getComputedStyle(each).color === 'rgb(255, 255, 255)').map(each => each.textContent)"
    )


def test_only_the_next_step_is_a_primary_button(open_page: OpenPage, event: Event) -> None:
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    answer(page, "Ann", "10:00")
    page.reload()
    eventually(lambda: get_primary_buttons(page) == ["Copy link"], "one blue button")

    event.answer("Ben", "09:00", "17:00")
    page.reload()
    eventually(lambda: get_primary_buttons(page) == ["Schedule"], "one blue button")
    schedule_button(page).click()
    eventually(lambda: get_primary_buttons(page) == ["Tell everyone"], "one blue button")


def test_new_answers_preserve_unsaved_required_checkboxes(open_page: OpenPage, event: Event) -> None:
    for name in ("Ben", "Cleo", "Dan"):
        event.answer(name, "10:00", "12:00")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    install_fake_clock(page)
    page.get_by_text("Choose who must come", exact=True).click()
    for name in ("Cleo", "Dan"):
        page.get_by_label(name, exact=True).check()

    for name in ("Anna", "Eve"):
        event.answer(name, "10:00", "12:00")
    removed = requests.delete(f"{event.api}/people/Dan", headers={"Authorization": f"Bearer {event.key}"}, timeout=30)
    assert removed.status_code == 204
    page.clock.fast_forward(90_000)

    expect(page.get_by_role("heading", name="4 people have answered")).to_be_visible()
    expect(page.locator("#answers label", has=page.locator(":checked"))).to_have_text("Cleo")
    page.locator("#answers").get_by_role("button", name="Save").click()
    expect(page.locator("#answers [checked]")).to_have_value("Cleo")


def test_section_in_use_delays_only_its_own_update_for_a_minute(open_page: OpenPage, event: Event) -> None:
    for name in ("Ann", "Ben"):
        event.answer(name, "10:00", "12:00")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    install_fake_clock(page)
    expect(page.locator("#best li").first).to_be_visible()
    page.get_by_text("Choose who must come", exact=True).click()
    page.get_by_label("Ann", exact=True).check()

    event.answer("Cleo", "11:00", "13:00")
    page.evaluate(SWITCH_TAB)

    expect(page.locator("#best li").first).to_contain_text("All 3 people who answered can come")
    expect(page.get_by_label("Ann", exact=True)).to_be_checked()
    page.clock.fast_forward(90_000)
    expect(page.get_by_role("heading", name="3 people have answered")).to_be_visible()


@pytest.mark.parametrize("is_weekly", [False, True])
def test_scheduling_needs_confirmation_if_an_answer_was_not_shown(
    open_page: OpenPage, system: System, is_weekly: bool
) -> None:
    event = Event(system, **({"dates": None, "weekdays": ["monday"]} if is_weekly else {}))
    day = "monday" if is_weekly else DAY
    event.answer("Ben", "10:00", "12:00", day)
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    expect(page.locator("#best li").first).to_be_visible()
    stop_updates(page, event)
    event.answer("Cleo", "14:00", "15:00", day)

    schedule_button(page).click()

    prompt = "Not everyone can come then" if is_weekly else "Cleo can’t come then"
    expect(page.get_by_role("heading", name=prompt)).to_be_visible()
    expect(page.get_by_role("main")).to_contain_text("Cleo")


def test_stale_tab_needs_confirmation_to_reschedule(open_page: OpenPage, event: Event) -> None:
    event.answer("Ben", "09:00", "17:00")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    expect(page.locator("#best li").first).to_be_visible()
    stop_updates(page, event)
    event.schedule("11:00", "12:00")

    schedule_button(page).click()

    expect(page.get_by_role("heading")).to_have_text("Reschedule this meeting?")
    page.get_by_role("link", name="Keep it").click()
    expect(page.locator(".agreed")).to_be_visible()


@pytest.mark.parametrize("device", [pytest.param(PHONE, id="phone"), pytest.param({}, id="desktop")])
def test_scheduled_time_stays_until_another_is_confirmed(
    open_page: OpenPage, event: Event, device: dict[str, Any]
) -> None:
    event.answer("Ben", "09:00", "17:00")
    event.schedule("11:00", "12:00")
    slot = requests.get(event.api, timeout=30).json()["slot"]
    page = open_page(event.organizer_link, timezone_id=TIMEZONE, **device)

    page.get_by_role("link", name="Choose another time").click()
    expect(schedule_button(page)).to_be_in_viewport()
    expect(page.locator("#best b")).to_be_visible()
    choose_start(page, "15:00")
    schedule_button(page).click()
    expect(page.get_by_role("heading")).to_have_text("Reschedule this meeting?")
    assert requests.get(event.api, timeout=30).json()["slot"] == slot
    page.get_by_role("button", name="Change it").click()

    expect(page.locator(".agreed .time")).to_contain_text("15:00 to 16:00")
    page.get_by_role("link", name="Choose another time").click()
    page.get_by_role("button", name="Cancel the scheduled time").click()
    expect(page.get_by_role("main")).to_contain_text("15:00 to 16:00 will be removed from subscribed calendars")
    page.get_by_role("button", name="Cancel it").click()
    expect(page.get_by_text("Send this link to anyone who hasn’t answered:")).to_be_visible()
    assert requests.get(event.api, timeout=30).json()["state"] == "open"


def test_organizer_is_warned_about_new_conflicts(open_page: OpenPage, event: Event) -> None:
    key = event.answer("Ben", "09:00", "12:00")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    expect(page.locator("#best li").first).to_be_visible()
    stop_updates(page, event)
    event.answer("Ben", "15:00", "16:00", key=key)

    schedule_button(page).click()

    expect(page.get_by_role("heading")).to_have_text("Ben can’t come then")
    page.get_by_role("button", name="Schedule anyway").click()
    expect(page.locator(".agreed")).to_contain_text("09:00 to 10:00")
    page.go_back()  # not to the confirmation page, which would resubmit the form
    expect(page).to_have_url(event.link)


@pytest.fixture
def monday() -> date:
    """The next Monday. If it is about to begin, wait until it has, or the page would show a different date."""
    eventually(lambda: f"{now():%a %H:%M}" not in {"Sun 23:58", "Sun 23:59"}, "midnight", 130, 1)
    return now().date() + timedelta(days=7 - now().weekday())


@pytest.fixture
def practice(system: System, bob: str, monday: date) -> Event:
    """A practice on weekdays. Ann and Bob can come on Mondays from 10 to 12, but Bob is away on the next one."""
    event = Event(system, dates=None, weekdays=["monday", "tuesday"])
    event.answer("Ann", "09:00", "12:00", "monday")
    event.answer("Cleo", "09:00", "12:00", "tuesday")
    day_off = requests.put(f"{system.users}/users/{bob}/overrides/{monday}", json={"intervals": []}, timeout=30)
    joined = requests.put(f"{event.api}/people/Bob", json={"email": bob}, timeout=30)
    assert (day_off.status_code, joined.status_code) == (201, 201)
    return event


def test_organizer_schedules_a_weekly_series_in_a_few_taps(open_page: OpenPage, practice: Event, monday: date) -> None:
    """A day off does not hide the best weekday."""
    page = open_page(practice.organizer_link, timezone_id=TIMEZONE, **PHONE)
    best = page.locator("#best li").first
    expect(best).to_contain_text("Mondays, between 10:00 and 12:00")
    expect(best).to_contain_text(
        f"2 can come, but not Cleo\nNot each time: Bob ({monday:%a %-d %b})", use_inner_text=True
    )
    heads = page.get_by_role("columnheader")
    expect(heads).to_have_text(["Mon", "Tue"])  # the heat map, because the answer grid is collapsed
    expect(page.get_by_text(f"The week from {monday:%a %-d %b}")).to_be_visible()

    schedule_button(page).click()
    page.get_by_role("button", name="Tell everyone").click()
    with page.expect_download() as download:
        page.get_by_role("link", name="Add to my calendar").click()

    expect(page.locator(".agreed .time")).to_have_text(
        re.compile(r"^Scheduled: Mon .+, 10:00 to 11:00, then every week until Mon ")
    )
    assert "RRULE:FREQ=WEEKLY" in download.value.path().read_text()
    page.get_by_role("button", name=f"Cancel this date: {monday + timedelta(days=7):%a %-d %b}").click()
    expect(page.locator(f"#date-{monday + timedelta(days=7)}")).to_contain_text("Canceled")
    page.get_by_role("button", name="Restore").click()
    expect(page.get_by_text("Canceled")).to_have_count(0)


def test_page_asks_about_a_date_of_a_series_that_it_showed_as_free(open_page, system, practice, bob, monday):
    page = open_page(practice.organizer_link, timezone_id=TIMEZONE)
    expect(page.locator("#best li").first).to_contain_text("Not each time: Bob")
    later = monday + timedelta(days=7)
    requests.put(f"{system.users}/users/{bob}/overrides/{later}", json={"intervals": []}, timeout=30).raise_for_status()

    schedule_button(page).click()

    expect(page.get_by_text(f"Not free on {later:%a %-d %b}: Bob", exact=True)).to_be_visible()
    page.get_by_role("button", name="Skip these dates").click()
    expect(page.locator(f"#date-{later}")).to_contain_text("Canceled")


def test_organizer_chooses_the_first_date_of_a_series(open_page: OpenPage, practice: Event, monday: date) -> None:
    tomorrow, later = now().date() + timedelta(days=1), monday + timedelta(days=14)
    page = open_page(practice.organizer_link, timezone_id=TIMEZONE)
    expect(page.get_by_label("Starting on")).to_have_value(re.compile(f"{tomorrow}|{tomorrow + timedelta(days=1)}"))

    page.get_by_label("Starting on").fill(str(later))
    expect(page.locator("#best li").first).to_contain_text(f"From {later:%a %-d %b}")
    schedule_button(page).click()

    expect(page.locator(".agreed .time")).to_contain_text(f"Scheduled: {later:%a %-d %b}")


def test_weekday_event_can_be_scheduled_as_a_single_meeting(open_page: OpenPage, practice: Event) -> None:
    page = open_page(practice.organizer_link, timezone_id=TIMEZONE)
    page.get_by_text("Schedule another time").click()
    expect(page.locator("#repeated")).to_have_text("Every week")
    page.get_by_label("Repeat").focus()
    page.get_by_label("Repeat").select_option("Only once")
    expect(page.locator("#repeated")).to_have_text("Only once")
    expect(page.locator("#best li").first).not_to_contain_text("Mondays")

    practice.answer("Dan", "10:30", "12:00", "monday")
    page.evaluate(SWITCH_TAB)

    expect(page.locator("#best li").first).to_contain_text("between 10:30 and 12:00")
    expect(page.get_by_label("Repeat")).to_be_focused()
    page.get_by_role("link", name="My week").click()
    page.go_back()
    expect(page.locator("#best li").first).to_have_text(re.compile(r"^Mon \d+ \w+, between 10:30 and 12:00"))
    choose_start(page, "10:45")

    schedule_button(page).click()

    expect(page.locator(".agreed .time")).to_have_text(re.compile("^Scheduled: Mon .+, 10:45 to 11:45$"))


def test_weekly_series_can_start_after_midnight(open_page: OpenPage, system: System, monday: date) -> None:
    """The skipped dates then also move to the next day."""
    event = Event(system, dates=None, weekdays=["sunday", "monday"], start="20:00", end="02:00")
    night = factories.create_user(system.users, "owl", "sunday 20-24", "monday 00-02", timezone=TIMEZONE)
    away = monday + timedelta(days=14)
    for day in (away - timedelta(days=1), away):
        requests.put(f"{system.users}/users/{night}/overrides/{day}", json={"intervals": []}, timeout=30)
    assert requests.put(f"{event.api}/people/Owl", json={"email": night}, timeout=30).ok
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    # On a Sunday, the search would start in the middle of that night, and list the rest of it separately.
    page.get_by_label("Starting on").fill(str(monday + timedelta(days=1)))
    expect(page.locator("#best li").first).to_contain_text(f"From Sun {monday + timedelta(days=6):%-d %b}")
    expect(page.locator("#best b")).to_have_text(["Sundays, between 20:00 and Monday, 02:00"])
    choose_start(page, "Mon .+, 00:30")

    schedule_button(page).click()

    expect(page.locator(f"#date-{away}")).to_contain_text(f"{away:%a %-d %b} Canceled")


def test_whole_days_are_labeled_by_date(open_page: OpenPage, system: System) -> None:
    days = [date(2030, 10, 26), date(2030, 10, 27)]  # the second one has 25 hours
    event = Event(system, dates=list(map(str, days)), start="00:00", end="24:00", duration=1440)
    free = [{"date": str(day), "start": "00:00", "end": "24:00"} for day in days]
    assert requests.put(f"{event.api}/people/Ann", json={"intervals": free}, timeout=30).ok
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    expect(page.locator("#best b")).to_have_text([f"{day:%a %-d %b}" for day in days])
    expect(page.locator("#best b").first).to_be_visible()

    page.locator("#best button").last.click()

    expect(page.locator(".agreed .time")).to_have_text(f"Scheduled: {days[1]:%a %-d %b}")
    weekly = Event(system, dates=None, weekdays=["saturday"], start="00:00", end="24:00", duration=1440)
    weekly.answer("Ann", "00:00", "24:00", "saturday")
    page.goto(weekly.link)
    expect(page.locator("#best b")).to_have_text(["Saturday"])
    expect(page.locator("#best li")).to_contain_text(re.compile("From Sat [0-9]+ [A-Z][a-z]+Ann can come"))


def test_unmet_quorum_is_reported(open_page: OpenPage, system: System) -> None:
    event = Event(system, min_attendees=5)
    event.answer("Ann", "09:00", "12:00")
    event.answer("Ben", "09:00", "12:00")

    page = open_page(event.link, timezone_id=TIMEZONE)

    expect(page.get_by_text("5 people are needed, and 2 have answered so far.")).to_be_visible()
    expect(page.locator("#best li").first).to_contain_text("Both people who answered can come")


def test_long_list_of_missing_participants_is_truncated(open_page: OpenPage, event: Event) -> None:
    for number in range(14):
        event.answer(f"P{number:02}", *(("10:00", "12:00") if number < 2 else ("15:00", "15:30")))

    page = open_page(event.link, timezone_id=TIMEZONE)

    expect(page.locator("#best li").first).to_contain_text("2 can come, but not P02, P03, P04")
    expect(page.locator("#best li").first).to_contain_text("P11 and 2 more")


def test_everyone_can_come_is_shown_once_all_required_participants_answered(
    open_page: OpenPage, system: System
) -> None:
    event = Event(system, min_attendees=2)
    event.answer("Ann", "09:00", "12:00")
    page = open_page(event.link, timezone_id=TIMEZONE)
    expect(page.locator("#best li").first).to_contain_text("Ann can come. No one else has answered yet")

    event.answer("Ben", "09:00", "12:00")
    page.reload()

    expect(page.locator("#best li").first).to_contain_text("Everyone can come")


def test_organizer_edits_and_deletes_the_event(open_page: OpenPage, event: Event) -> None:
    event.answer("Ben", "09:00", "12:00")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    page.get_by_role("link", name="Edit poll").click()
    page.get_by_label("Title").fill("Long lunch")
    page.get_by_label("How long?").select_option("120")
    page.get_by_role("button", name="Save").click()

    expect(page.get_by_role("heading", name="Long lunch")).to_be_visible()
    changed = requests.get(event.api, timeout=30).json()
    assert (changed["title"], changed["duration"], changed["dates"]) == ("Long lunch", 120, [str(DAY)])

    page.get_by_role("link", name="Edit poll").click()
    page.get_by_role("button", name="Delete", exact=True).click()
    expect(page.get_by_text("the answer of 1 person will be gone")).to_be_visible()
    page.get_by_role("button", name="Delete the poll").click()
    expect(page).to_have_url(re.compile("/start$"))
    assert requests.get(event.api, timeout=30).status_code == 404


def test_csv_delimiter_follows_the_language(open_page: OpenPage, event: Event) -> None:
    event.answer("Ben", "09:00", "10:00")
    page = open_page(event.link, timezone_id=TIMEZONE, locale="de-DE")
    open_heatmap(page)
    page.get_by_text("Tabelle aller Antworten").click()

    with page.expect_download() as download:
        page.get_by_role("link", name="CSV").click()

    assert download.value.path().read_text(encoding="utf-8-sig").startswith('"Name";"')


def test_csv_escapes_names_that_look_like_formulas(open_page: OpenPage, event: Event) -> None:
    event.answer('=HYPERLINK("http:evil.example")', "09:00", "10:00")
    event.answer("Ben, the first;=1+1;", "10:30", "11:00")
    unsure = {"date": str(DAY), "start": "09:00", "end": "10:00", "if_needed": True}
    assert requests.put(f"{event.api}/people/Cleo", json={"intervals": [unsure]}, timeout=30).ok
    page = open_page(event.link, timezone_id=TIMEZONE)
    open_heatmap(page)
    expect(page.get_by_role("button", name=re.compile(r"Cleo \(if needed\)"))).to_have_count(1)
    page.get_by_text("Table of all answers").click()

    with page.expect_download() as download:
        page.get_by_role("link", name="Save as CSV").click()

    assert download.value.suggested_filename == "Team lunch.csv"
    with download.value.path().open(encoding="utf-8-sig", newline="") as file:
        rows = list(csv.reader(file))
    names = ["Name", '\'=HYPERLINK("http:evil.example")', "Ben, the first;'=1+1;", "Cleo"]
    assert [row[0] for row in rows] == names  # some spreadsheets take a semicolon for a separator
    assert re.fullmatch(r"09:00.10:00 \(if needed\)", rows[3][1])
    cells = page.locator(".who td")
    expect(cells).to_have_text(
        [re.compile("^09:00.10:00$"), re.compile("^10:30.11:00$"), re.compile(r"^09:00.10:00 \(if needed\)$")]
    )
    page.emulate_media(media="print")
    expect(page.get_by_role("button", name="Print")).to_be_hidden()
    expect(page.get_by_text("Send this link to anyone who hasn’t answered:")).to_be_hidden()


def test_participant_table_stays_open_when_answers_arrive(open_page: OpenPage, event: Event) -> None:
    event.answer("Ben", "09:00", "10:00")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    page.get_by_text("Table of all answers").click()
    expect(page.locator(".who tbody th")).to_have_text(["Ben"])
    page.get_by_role("heading", level=1).click()

    event.answer("constructor", "11:00", "12:00")  # a property of every JavaScript object
    page.evaluate(SWITCH_TAB)

    expect(page.locator(".who tbody th")).to_have_text(["Ben", "constructor"])
    expect(page.locator(".who td").last).to_have_text(re.compile("^11:00.12:00$"))


@pytest.mark.parametrize("device", [pytest.param(PHONE, id="phone"), pytest.param({}, id="desktop")])
def test_next_event_is_prefilled_from_the_previous_one(
    system: System, open_page: OpenPage, device: dict[str, Any]
) -> None:
    event = Event(system, title="Choir & tea", place="Hall <2>", start="18:00", end="22:00", duration=90)
    event.answer("Ben", "18:00", "22:00")
    page = open_page(event.organizer_link, timezone_id="Asia/Tokyo", **device)
    expect(page.get_by_role("link", name="Ask the same people again")).to_have_count(0)
    event.schedule("18:00", "19:30")
    page.reload()

    page.get_by_role("link", name="Ask the same people again").click()

    for label, value in {"Title": "Choir & tea", "Location": "Hall <2>", "From": "18:00", "To": "22:00"}.items():
        expect(page.get_by_label(label, exact=True)).to_have_value(value)
    expect(page.get_by_label("How long?")).to_have_value("90")
    expect(page.locator(".zone")).to_have_text("Europe/Berlin time", use_inner_text=True)
    assert page.locator("[name=dates]:checked").count() == 0
    page.get_by_label(f"{DAY:%A %-d %B}").click()
    page.get_by_role("button", name="Create the link").click()
    link = page.get_by_label("Link for everyone").input_value()
    assert link != event.link
    expect(page.get_by_text("Your poll is ready.")).to_be_visible()
    expect(page.get_by_text("Ben")).to_have_count(0)
    page.evaluate("""() => {
      navigator.share = undefined;
      navigator.clipboard.writeText = async (text) => { window.copied = text; };
    }""")
    page.clock.install()
    page.get_by_role("button", name="Share").click()
    page.get_by_role("button", name="Copied. Paste it into your chat").click()
    assert page.evaluate("copied") == f"Choir & tea: when can you come?\n{link}"
    page.clock.run_for(10_000)
    expect(page.get_by_role("button", name="Share")).to_be_visible()


def test_participants_are_sorted_by_name(open_page: OpenPage, event: Event) -> None:
    for name in ("Zoe", "Élodie", "ben", "Frank", "Anna"):
        event.answer(name, "10:00", "11:00")
    ordered = ["Anna", "ben", "Élodie", "Frank", "Zoe"]

    page = open_page(event.organizer_link, timezone_id=TIMEZONE)

    expect(page.locator("#answers li bdi")).to_have_text(ordered)
    page.get_by_text("Table of all answers").click()
    expect(page.locator(".who tbody th")).to_have_text(ordered)
    page.locator("#heatmap").get_by_role("gridcell", name=re.compile("10:00 to 11:00")).click()
    expect(page.locator(".details")).to_contain_text(", ".join(ordered))


def test_low_attendance_times_are_shown_only_if_there_is_no_better_one(open_page: OpenPage, event: Event) -> None:
    for name in ("Ann", "Ben", "Cleo", "Dan", "Eve"):
        event.answer(name, "10:00", "12:00")
    event.answer("Fay", "14:00", "16:00")

    page = open_page(event.link, timezone_id=TIMEZONE)

    expect(page.locator("#best li")).to_have_count(1)
    expect(page.locator("#best li")).to_contain_text("5 can come, but not Fay")


def test_error_of_a_past_time_stays_in_view_when_the_best_times_arrive(system, open_page):
    event = Event(system, dates=None, weekdays=["monday"])
    event.answer("Ben", "09:00", "17:00", "monday")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE, **PHONE)
    page.set_viewport_size({"width": 390, "height": 400})  # lower than the list
    page.get_by_label("Repeat").select_option("")
    expect(page.locator("#best li").nth(2)).to_be_attached()
    held = []
    page.route("**/suggestions?*", lambda route: held.append(route))  # noqa: PLW0108
    page.get_by_text("Schedule another time").click()
    page.locator("#id_begin").fill("2020-01-06T10:00")
    # Safari does not keep the scroll position when content is inserted above it.
    page.add_init_script("addEventListener('DOMContentLoaded', () => { document.body.style.overflowAnchor = 'none'; })")

    page.get_by_role("button", name="Schedule this time").click()
    page.wait_for_url("**#another")
    expect(page.get_by_text("This time has passed.")).to_be_in_viewport()
    eventually(lambda: page.title() and held, "the request for the best times")
    held[0].continue_()

    expect(page.locator("#best li").first).to_be_attached()
    expect(page.get_by_text("This time has passed.")).to_be_in_viewport()
