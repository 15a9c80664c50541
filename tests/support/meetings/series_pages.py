"""The page of a series that Ann has booked in an `Office`. Times are in Berlin in 2030, such as `03-20T12:00`."""

import re
from datetime import datetime
from zoneinfo import ZoneInfo

from tests.support.meetings.meeting_model import TIMEZONE
from tests.support.meetings.office import local


class SeriesPage:
    """Each change confirms what the page asks, and returns the last response."""

    def __init__(self, office, path):
        self.office, self.path = office, path

    def travel(self, time):
        self.office.time_machine.move_to(datetime.fromisoformat(f"2030-{time}").replace(tzinfo=ZoneInfo(TIMEZONE)))

    def reschedule(self, begin, **fields):
        return self._submit("reschedule", begin=f"2030-{begin}", **fields)

    def move(self, day, begin):
        return self._submit(f"reschedule?date=2030-{day}", begin=f"2030-{begin}")

    def invite(self, name):
        return self.office.organize(f"{self.path}/invite", email=self.office.emails[name])

    def remove(self, name, by="Ann"):
        return self.office.browsers[by].post(f"{self.path}/people", {"remove": name, "sure": "remove"})

    def undo_decline(self, name):
        return self.office.browsers[name].post(f"{self.path}/people", {"rejoin": name})

    def cancel(self):
        return self.office.organize(f"{self.path}/change", delete="1", sure="delete")

    def canceled_dates(self):
        return re.findall(r'name="hold" value="2030-(.+?)"', self.office.browsers["Ann"].get(self.path).text)

    def items(self, name):
        path = f"/users/{self.office.emails[name]}/meetings?start=2030-01-01&timezone={TIMEZONE}&limit=200"
        return self.office.call("GET", path).json()["results"]

    def agenda(self, name):
        """Return the past and upcoming meetings in a user's list."""
        return sorted(meeting["start"][5:16] for item in self.items(name) for meeting in item["meetings"])

    def calendar(self, name):
        """Like `agenda`, for what a person's emails have left in their calendar."""
        entries = self.office.entries[name].values()
        return sorted(f"{local(start):%m-%dT%H:%M}" for _, meetings in entries for _, (start, _) in meetings)

    def _submit(self, page, **fields):
        url = f"{self.path}/{page}"
        response = self.office.organize(url, **fields)
        return self.office.confirm(url, response) if response.status_code == 200 else response
