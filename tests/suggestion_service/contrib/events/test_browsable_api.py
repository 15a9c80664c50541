"""The table of suggestions for a poll."""

import pytest
import requests

from tests.support.pages.browsable import HTML, read_row_links, read_rows


@pytest.mark.usefixtures("availability")
@pytest.mark.parametrize("stretches", ["true", "false"])
def test_whole_day_of_a_poll_has_its_calendar_file_but_cannot_be_booked(client, users, settings, stretches):
    """DST ends on the second date, so it has 25 hours."""
    settings.PUBLIC_URLS = {**settings.PUBLIC_URLS, "user-service": users.url}
    dates, hours = ["2037-10-24", "2037-10-25"], {"start": "00:00", "end": "24:00"}
    hike = {"title": "Hike", "dates": dates, "timezone": "Europe/Berlin", "duration": 1440, **hours}
    event = requests.post(f"{users.url}/events", json=hike, timeout=30).json()["id"]
    answer = {"intervals": [{"date": day, **hours} for day in dates]}
    requests.put(f"{users.url}/events/{event}/people/Ann", json=answer, timeout=30).raise_for_status()

    page = client.get("/suggestions", {"event": event, "prefer": "last", "stretches": stretches}, headers=HTML)

    [row], [links] = read_rows(page), read_row_links(page)
    assert (row["Time"], list(links)) == ("Sun 25 Oct 2037, all day", ["ics"])
    assert b"DTSTART;VALUE=DATE:20371025" in client.get(links["ics"]).content
