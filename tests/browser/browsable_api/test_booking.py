"""From a suggestion to a booking and on to another time, on a phone and without typing a URL."""

import pytest
import requests
from playwright.sync_api import expect

PHONE = {"width": 390, "height": 664}
LINE_COUNT = "new Set([...document.querySelectorAll('header a')].map(link => link.offsetTop)).size"


def test_suggestion_is_booked_and_moved_by_clicks(system, bob, open_page):
    page = open_page(f"{system.suggestions}/suggestions?attendees={bob}&start=2030-01-07&limit=3", viewport=PHONE)
    assert page.evaluate("document.documentElement.scrollWidth") == PHONE["width"]

    page.get_by_role("link", name="Book", exact=True).nth(1).click()
    page.get_by_label("Title").fill("Talk")
    assert page.get_by_role("button", name="PUT").bounding_box()["y"] < 2 * PHONE["height"]
    page.get_by_role("button", name="PUT").click()
    expect(page.get_by_role("status")).to_have_text("Created.")
    expect(page.get_by_role("table")).to_contain_text("Mon 7 Jan 2030, 11:00 to 12:00")
    url = page.url

    page.get_by_role("link", name="Find another time").click()
    page.get_by_role("row").filter(has_text="13:00 to 14:00").get_by_role("link", name="Move here").click()
    assert page.get_by_role("button", name="PUT").bounding_box()["y"] < 2 * PHONE["height"]
    page.get_by_role("button", name="PUT").click()
    expect(page.get_by_role("status")).to_have_text("Saved.")

    assert page.url == url
    page.get_by_role("link", name="Bookings").first.click()
    expect(page.get_by_role("row").filter(has_text="Talk")).to_contain_text("13:00 to 14:00")
    assert requests.delete(url, timeout=30).ok


def test_form_asks_before_a_later_start_cancels_meetings(system, bob, open_page):
    url = f"{system.users}/bookings/course"
    slot = {"start": "2030-02-04T20:00", "end": "2030-02-04T21:00", "timezone": "Europe/Berlin", "if_free": False}
    series = {"title": "Course", "attendees": [bob], **slot, "repeat": "weekly", "until": "2030-03-31"}
    requests.put(url, json=series, timeout=30).raise_for_status()
    page = open_page(url)
    questions, answers = [], iter(["dismiss", "accept"])
    page.on("dialog", lambda dialog: (questions.append(dialog.message), getattr(dialog, next(answers))()))

    def start_on(day):
        page.locator("#put [name=start]").fill(f"{day}T20:00")
        page.locator("#put [name=end]").fill(f"{day}T21:00")
        page.locator("#put [name=if_free]").evaluate("control => { control.value = 'false'; }")
        page.get_by_role("button", name="PUT").click()

    start_on("2030-02-06")
    expect(page.locator("tbody tr").first).to_contain_text("Wed 6 Feb")
    assert questions == []

    start_on("2030-02-20")
    assert questions[0].startswith("Cancel all meetings from Wed 6 Feb 2030 until the new start?")
    expect(page.locator("form[aria-busy=true]")).to_have_count(0)
    assert requests.get(url, timeout=30).json()["start"].startswith("2030-02-06")

    start_on("2030-02-20")
    expect(page.locator("tbody tr").first).to_contain_text("Wed 20 Feb")
    assert requests.delete(url, timeout=30).ok


@pytest.mark.extended
def test_header_has_two_lines_on_a_phone(system, open_page):
    page = open_page(f"{system.users}/users", viewport=PHONE)
    page.evaluate("document.querySelector('header nav:last-child').innerHTML += '<a href=/login>Account</a>'")

    expect(page.locator("header").get_by_role("link", name="Bookings")).to_be_visible()
    assert page.evaluate(LINE_COUNT) == 2


def test_list_shows_only_conflicts_on_request_and_a_long_title_squeezes_nothing(system, bob, open_page):
    for name, hour, title in (("free", 11, "x" * 200), ("busy", 20, "Late")):
        slot = {"start": f"2030-01-07T{hour}:00", "end": f"2030-01-07T{hour}:30", "timezone": "Europe/Berlin"}
        booking = {"title": title, "attendees": [bob], **slot, "if_free": False}
        requests.put(f"{system.users}/bookings/list-{name}", json=booking, timeout=30).raise_for_status()
    page = open_page(f"{system.users}/bookings?conflicts=true&attendees={bob}")
    rows = page.locator("tbody tr:visible")

    assert page.get_by_role("cell", name="x" * 200).bounding_box()["width"] < page.viewport_size["width"] / 3
    page.get_by_role("link", name="Show only conflicts").click()
    expect(rows).to_contain_text(["Late"])
    expect(rows).to_have_count(1)
    page.get_by_role("link", name="Show all rows").click()
    expect(rows).to_have_count(2)


def test_form_asks_before_another_weekday_drops_the_last_meeting(system, bob, open_page):
    url = f"{system.users}/bookings/term"
    slot = {"start": "2030-02-04T21:00", "end": "2030-02-04T22:00", "timezone": "Europe/Berlin", "if_free": False}
    series = {"title": "Term", "attendees": [bob], **slot, "repeat": "weekly", "until": "2030-02-19"}
    requests.put(url, json=series, timeout=30).raise_for_status()
    page, questions = open_page(url), []
    page.on("dialog", lambda dialog: (questions.append(dialog.message), dialog.dismiss()))

    def send(day, until):
        for name, text in {"start": f"{day} 21:00", "end": f"{day} 22:00", "until": until}.items():
            page.locator(f"#put [name={name}]").fill(text)
        page.locator("#put [name=if_free]").evaluate("control => { control.value = 'false'; }")
        page.get_by_role("button", name="PUT").click()

    send("2030-02-05", "2030-02-19")
    expect(page.locator("tbody tr").last).to_contain_text("Tue 19 Feb")
    send("2030-02-10", "2030-02-19")
    send("2030-02-10", "2030-02-24")
    expect(page.locator("tbody tr").last).to_contain_text("Sun 24 Feb")

    assert questions == [
        "On that weekday, the meeting of Tue 19 Feb 2030 lies after Until. Drop it? If not, move Until."
    ]
    assert requests.delete(url, timeout=30).ok
