"""The base of the commands `common` and `suggest`."""

from datetime import datetime
from http import HTTPStatus
from typing import Any, ClassVar

from django.core.management.base import CommandError

from common import env
from common.api import authentication
from common.api.exceptions import DownstreamClientError
from common.management.base import ServiceCommand
from common.scheduling.formatting import explain, explain_blockers

# The members with a column. `available` has none: these are all others.
_COLUMNS = ("day", "start", "end", "minutes", "available_count", "missing")
_SIDES = ("start", "end")


class GroupCommand(ServiceCommand):
    """Asks about a group and prints the intervals, which are in the member `intervals` of the answer."""

    positional = "attendees"
    intervals: ClassVar[str]

    def work(self, options: dict[str, Any]) -> None:
        token = env.string("W2MEET_TOKEN", "")
        if token and not authentication.is_well_formed_token(token):
            raise CommandError("W2MEET_TOKEN is not a valid token.")
        authentication.current_token.set(token or None)
        try:
            super().work(options)
        except DownstreamClientError as fault:
            if fault.status_code != HTTPStatus.UNAUTHORIZED:
                raise
            detail = fault.detail if token else "A token is required."
            raise CommandError(f"{detail} Set W2MEET_TOKEN to a valid token.") from None

    def show(self, answer: dict[str, Any]) -> None:
        found = answer[self.intervals]
        if not found:
            self.write(explain(answer))
            if blockers := explain_blockers(answer, {}):
                people = (f"{email} ({why})" if why else email for email, why in blockers)
                self.write(f"In the way: {', '.join(people)}")
            return
        known = [name for name in _COLUMNS if name in found[0]]
        # On a terminal, print the time zone once instead of an offset in each cell.
        offsets = {datetime.fromisoformat(one[side]).utcoffset() for one in found for side in _SIDES}
        brief = self.screen.is_terminal and len(offsets) == 1
        if brief:
            self.write(f"Times in {answer['timezone']}:")
        rows = [[_cell(name, stretch[name], brief=brief) for name in known] for stretch in found]
        self.write_table(["free" if name == "available_count" else name for name in known], rows)


def _cell(name: str, value: Any, *, brief: bool) -> str:
    if name in _SIDES:
        moment = datetime.fromisoformat(value)
        return f"{moment:%Y-%m-%d %H:%M}" if brief else moment.isoformat(timespec="minutes")
    return ", ".join(value) if isinstance(value, list) else str(value)
