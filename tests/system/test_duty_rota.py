"""Someone on the last turn of a duty rota is busy in all three services."""

from datetime import UTC, datetime, timedelta

import requests

from tests.support.calendars.calendar_files import calendar, event
from tests.support.system.servers import eventually
from tests.support.users.factories import ALWAYS, create_user


def test_last_turn_of_a_rota_is_neither_booked_nor_suggested(system):
    today = datetime.now(UTC).date()
    start, end, until, on_duty, off_duty = (today + timedelta(days) for days in (-63, -49, -7, 3, 7))
    rule = f"RRULE:FREQ=WEEKLY;INTERVAL=4;UNTIL={until:%Y%m%d}"
    rota = calendar(event(f"DTSTART;VALUE=DATE:{start:%Y%m%d}", f"DTEND;VALUE=DATE:{end:%Y%m%d}", rule))
    nurse = create_user(system.users, "nurse", *ALWAYS)
    url = f"{system.users}/users/{nurse}/calendars/rota"
    requests.put(url, data=rota, headers={"Content-Type": "text/calendar"}, timeout=30)
    eventually(lambda: requests.get(url, timeout=30).json()["state"] == "ok", "the calendar is synced")

    booking = {"title": "Review", "attendees": [nurse], "start": f"{on_duty}T10:00Z", "end": f"{on_duty}T11:00Z"}
    booked = requests.put(f"{system.users}/bookings/on-duty", json=booking, timeout=30)
    query = {"attendees": nurse, "start": str(on_duty), "timezone": "UTC", "duration": 60, "prefer": "first"}
    suggested = requests.get(f"{system.suggestions}/suggestions", params=query, timeout=30).json()

    assert booked.status_code == 409
    assert suggested["suggestions"][0]["start"].startswith(f"{off_duty}T00:00")
