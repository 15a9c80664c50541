"""Generate the feed of a long-serving employee, in the format of Google Calendar."""

import random
from datetime import datetime, timedelta

_ATTENDEE = (
    "ATTENDEE;CUTYPE=INDIVIDUAL;ROLE=REQ-PARTICIPANT;PARTSTAT={partstat};CN={email};X-NUM-GUESTS=0:mailto:{email}"
)
_WORDS = ("agenda", "budget", "customer", "design", "notes", "planning", "release", "review", "roadmap", "update")
_HISTORY = timedelta(days=8 * 365)


def build_work_calendar(size: int, last_start: datetime) -> bytes:
    """Return at most `size` bytes of meetings, about 1.6 kB each, spread over the eight years before `last_start`.

    The last event is at `last_start`, in UTC. Ann has accepted it, and declined another one two hours later.
    """
    rng = random.Random(0)
    header = b"BEGIN:VCALENDAR\r\nVERSION:2.0\r\nX-WR-CALNAME:ann@work.example\r\n"
    declined = _format_meeting(rng, last_start + timedelta(hours=2), "DECLINED")
    footer = declined + _format_meeting(rng, last_start, "ACCEPTED") + b"END:VCALENDAR\r\n"
    meetings, remaining_bytes = [], size - len(header) - len(footer)
    while True:
        start = last_start - timedelta(days=rng.randrange(1, _HISTORY.days), hours=rng.randrange(8))
        meeting = _format_meeting(rng, start, "ACCEPTED")
        remaining_bytes -= len(meeting)
        if remaining_bytes < 0:
            return b"".join([header, *meetings, footer])
        meetings.append(meeting)


def _format_meeting(rng: random.Random, start: datetime, partstat: str) -> bytes:
    colleagues = [f"colleague{rng.randrange(500)}@work.example" for _ in range(rng.randrange(2, 10))]
    lines = [
        "BEGIN:VEVENT",
        f"DTSTART:{start:%Y%m%dT%H%M%SZ}",
        f"DTEND:{start + timedelta(hours=1):%Y%m%dT%H%M%SZ}",
        f"UID:{rng.randbytes(13).hex()}@google.com",
        *(f"{name}:20260101T120000Z" for name in ("DTSTAMP", "CREATED", "LAST-MODIFIED")),
        _ATTENDEE.format(partstat=partstat, email="ann@work.example"),
        *(_ATTENDEE.format(partstat="ACCEPTED", email=email) for email in colleagues),
        f"DESCRIPTION:{' '.join(rng.choices(_WORDS, k=30))} https://meet.example/{rng.randbytes(40).hex()}",
        "SEQUENCE:0",
        "STATUS:CONFIRMED",
        f"SUMMARY:{' '.join(rng.choices(_WORDS, k=3))}",
        "TRANSP:OPAQUE",
        "END:VEVENT",
    ]
    folded = ("\r\n ".join(line[index : index + 74] for index in range(0, len(line), 74)) for line in lines)
    return "".join(f"{line}\r\n" for line in folded).encode()
