"""The base of the management commands `common` and `suggest`."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import datetime
from http import HTTPStatus

from django.core.management.base import CommandError

from common.api import authentication
from common.config import env
from common.domain.group import EmptyReason, Segment
from common.domain.timezones import weekday_name
from common.exceptions import DownstreamClientError
from common.management.base import ServiceCommand
from common.scheduling.formatting import format_calendar_notes, format_empty_result, to_datetime
from common.scheduling.models import CommonTime


@contextmanager
def use_token_from_env() -> Iterator[None]:
    """Authenticate requests to other services with W2MEET_TOKEN. Report a 401 as a CommandError that names it."""
    token = env.string("W2MEET_TOKEN", "")
    if token and not authentication.is_well_formed_token(token):
        raise CommandError("W2MEET_TOKEN is not a valid token.")
    authentication.current_token.set(token or None)
    try:
        yield
    except DownstreamClientError as exc:
        if exc.status_code != HTTPStatus.UNAUTHORIZED:
            raise
        detail = exc.detail if token else "A token is required."
        raise CommandError(f"{detail} Set W2MEET_TOKEN to a valid token.") from None


class QueryCommand(ServiceCommand):
    """A command that prints the result of an availability query."""

    def warn_incomplete_calendars(self, common_time: CommonTime) -> None:
        """Print on standard error whose calendars are not fully read. Call it first: a closed pipe ends the command."""
        for note in format_calendar_notes(common_time):
            self.warn(note)

    def warn_empty_reason(self, common_time: CommonTime, reason: EmptyReason, align: int | None = None) -> None:
        """Print on standard error why nothing was found, and which attendees prevent common time."""
        for sentence in format_empty_result(common_time, reason, align):
            self.warn(sentence)

    def write_intervals(
        self, common_time: CommonTime, intervals: Sequence[Segment], *, show_minutes: bool, show_attendance: bool
    ) -> None:
        """Print a table with a row for each interval."""
        tz, index = common_time.query.window.tz, common_time.attendee_index
        starts = [to_datetime(interval.start, tz) for interval in intervals]
        ends = [to_datetime(interval.end, tz) for interval in intervals]
        # On a terminal, print the time zone once instead of the same offset in each cell.
        omit_offset = self.console.is_terminal and len({time.utcoffset() for time in starts + ends}) == 1
        if omit_offset:
            self.write(f"Times in {tz.key}:")

        columns = {
            "day": [weekday_name(interval.start, tz) for interval in intervals],
            "start": [_format_time(start, omit_offset=omit_offset) for start in starts],
            "end": [_format_time(end, omit_offset=omit_offset) for end in ends],
        }
        if show_minutes:
            columns["minutes"] = [str(interval.end - interval.start) for interval in intervals]
        if show_attendance:
            columns["free"] = [str(interval.present.bit_count()) for interval in intervals]
        if show_attendance and common_time.query.include_names:
            columns["missing"] = [
                ", ".join(index.to_emails(index.everyone & ~interval.present)) for interval in intervals
            ]
            if pool_attendees := set(common_time.query.pool_attendees):
                columns["from the pools"] = [
                    ", ".join(email for email in index.to_emails(interval.present) if email in pool_attendees)
                    for interval in intervals
                ]
        self.write_table(list(columns), list(zip(*columns.values(), strict=True)))


def _format_time(time: datetime, *, omit_offset: bool) -> str:
    return f"{time:%Y-%m-%d %H:%M}" if omit_offset else time.isoformat(timespec="minutes")
