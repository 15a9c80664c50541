"""The days and hours that a guest reads are those that are stored, in the time zone that the page names."""

import re
from datetime import date, time
from typing import Any

import pytest
from django.test import Client
from django.utils.html import strip_tags
from hypothesis import HealthCheck, example, given, settings

from common.contrib.pages.cookies import TIMEZONE_COOKIE
from tests.support.pages.event_pages import save
from tests.support.pages.parsing import read_markup
from tests.support.pages.polls_abroad import BERLIN, LOS_ANGELES, TUESDAY_TO_THURSDAY, PollAbroad, polls_abroad

TUESDAY = TUESDAY_TO_THURSDAY[:1]
PARTY = PollAbroad(BERLIN, dates=TUESDAY, start=time(20), end=time(2))


def open_poll(create_event: Any, poll: PollAbroad, **fields: Any) -> tuple[Client, str, Any]:
    """Return the guest's browser, the path of the page, and the event."""
    event, guest = create_event(**poll.fields | fields), Client()
    guest.cookies[TIMEZONE_COOKIE] = poll.guest_zone
    return guest, event.path.replace("events", "event"), event


def read_headers(markup: str) -> dict[str, str]:
    """Return the markup of each column header by its visible text."""
    headers = re.findall(r'<th scope="col".*?</th>', markup)
    return {strip_tags(header.replace("<br>", " ")): header for header in headers}


def read_cells(markup: str) -> dict[tuple[str, int], str]:
    """Return the form value of each checkbox by the visible text of its column and the visible hour of its row."""
    headings, cells = list(read_headers(markup)), {}
    for hour, row in re.findall(r'<th scope="row">(\d\d):\d\d</th>(.*?)</tr>', markup):
        for heading, cell in zip(headings, re.findall("<td>(.*?)</td>", row), strict=True):
            if checkbox := re.search(r'value="([^"]+)"', cell):
                cells[heading, int(hour)] = checkbox[1]
    return cells


def get_stored(event: Any) -> dict[str, Any]:
    return dict(Client().get(f"{event.path}/people/Ben", headers={"Authorization": f"Bearer {event.key}"}).json())


@settings(suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(poll=polls_abroad())
@example(poll=PollAbroad(LOS_ANGELES))
@example(poll=PollAbroad(LOS_ANGELES, is_weekly=True))
@example(poll=PollAbroad("America/New_York", "Asia/Kolkata", start=time(9), end=time(21)))
@example(poll=PARTY)
def test_heading_and_row_name_the_stored_hour(create_event: Any, poll: PollAbroad) -> None:
    guest, path, event = open_poll(create_event, poll)
    markup = read_markup(guest.get(path))
    cells = read_cells(markup)
    assert set(cells) == {(poll.format_heading(quarter), quarter.hour) for quarter in poll.list_quarters()}
    marked = list(cells)[::5]

    save(guest, path, "Ben", *(cells[position] for position in marked))

    stored, stored_hours = get_stored(event), set()
    for interval in stored["intervals"]:
        day = interval["day"][:3].title() if poll.is_weekly else f"{date.fromisoformat(interval['date']):%a %-d %b}"
        stored_hours |= {(day, hour) for hour in range(int(interval["start"][:2]), int(interval["end"][:2]))}
    assert stored_hours == set(marked)
    assert f"<b>{stored['timezone']}</b> time" in markup


def test_day_of_the_poll_counts_as_seen_with_its_last_column(create_event: Any) -> None:
    """Monday has one of its twelve hours, and a phone may show Tuesday on the next page."""
    guest, path, _ = open_poll(create_event, PollAbroad(LOS_ANGELES, dates=TUESDAY))

    headers = read_headers(read_markup(guest.get(path)))

    assert [heading for heading, header in headers.items() if 'name="asked"' in header] == ["Tue 8 Jan"]


@pytest.mark.parametrize(
    ("poll", "duration", "days"),
    [
        (PollAbroad("Australia/Sydney", dates=TUESDAY, start=time(15)), 60, "Wed 9 Jan"),
        (PollAbroad("Australia/Sydney", dates=TUESDAY, start=time(17), is_weekly=True), 60, "Wednesday"),
        (PollAbroad(LOS_ANGELES, dates=TUESDAY), 60, "Mon 7 Jan or Tue 8 Jan"),
        (PollAbroad(LOS_ANGELES, dates=TUESDAY, start=time(0), end=time(0)), 1440, "Tue 8 Jan"),
        (PARTY, 60, "Tue 8 Jan"),
        (PollAbroad("Europe/London", dates=TUESDAY, start=time(20), end=time(2)), 60, "Tue 8 Jan"),
    ],
)
def test_days_of_a_poll_are_the_guests(create_event: Any, poll: PollAbroad, duration: int, days: str) -> None:
    guest, path, _ = open_poll(create_event, poll, duration=duration)

    assert f"<span>{days}</span></p>" in guest.get(path).text
    assert f'<span class="when">{days}</span>' in guest.get("/start").text
