"""The sandbox tasks that unpack calendar files and parse them into busy times."""

import re
import zlib
from datetime import date, timedelta
from io import BytesIO
from typing import NamedTuple, NotRequired, TypedDict
from zipfile import BadZipFile, ZipFile, ZipInfo

from common.domain import timezones
from common.domain.intervals import Intervals
from common.domain.timezones import DAY, EPOCH, MINUTE
from user_service.contrib.calendars.appointments import digest_uid
from user_service.contrib.calendars.sandbox.exceptions import SIZE_REMEDY
from user_service.contrib.calendars.sandbox.recurrence import compute_busy_times
from user_service.contrib.calendars.sandbox.reduction import extract_calendars
from user_service.ical import components as ical
from user_service.ical.components import CalendarError, Component, serialize

MAX_FILE_BYTES = 50 << 20  # of a feed, or of the calendars in a ZIP archive
MAX_FILES = 100
# Wall-clock time. It exceeds the CPU limit, because a loaded machine is slower.
PARSE_TIMEOUT_SECONDS = 20.0

_DECOMPRESSION_CHUNK_BYTES = 1 << 20
_BEGIN_VCALENDAR = b"BEGIN:VCALENDAR"
_ZIP_MAGIC = b"PK\x03\x04"
_ZIP_ENCRYPTED_FLAG = 0x1
_FILE_EXTENSIONS = (".ics", ".ical", ".vcs")
_SNIFF_BYTES = 4 * 64  # enough for the first line in UTF-32

# What the copy of a meeting has: a UID like those of `build_uid`, or the link to its page. A VFREEBUSY keeps neither.
_SIGN_OF_COPY = re.compile(
    rb"\nUID:[0-9a-f]{8}-[0-9a-f]{4}-5[0-9a-f]{3}-[89ab]|/event/[0-9a-z]{16}\b|\nBEGIN:VFREEBUSY", re.IGNORECASE
)

_EXCHANGE_PRODID = "Microsoft Exchange Server"
_EXCHANGE_DEFAULT_RANGE = timedelta(days=90)
# Matches only the days 1 to 28. They exist in every month, so parsing a match cannot fail on an impossible day.
_DATE_UP_TO_28TH = re.compile(r"\d{4}(?:0[1-9]|1[0-2])(?:0[1-9]|1\d|2[0-8])", re.ASCII)

# Load the time zone names once, in the fork server: this takes longer than parsing a small file.
timezones.get_timezone_names()


class ParseOptions(NamedTuple):
    """The owner's normalized emails and IANA time zone, and the window in minutes since the epoch."""

    emails: list[str]
    timezone: str
    start: int
    end: int
    tentative_is_busy: bool
    transparent_is_busy: bool = False
    is_new_upload: bool = False


class ParseResult(TypedDict):
    """The busy times of one calendar."""

    error: str  # empty on success
    busy: Intervals
    appointments: list[tuple[int, int, str]]  # the fields of each Appointment
    unread_events: int  # events that could not be parsed completely
    covers_until: int
    has_no_copies: NotRequired[bool]  # only for a new upload, because a reduced file has lost the signs


def parse_compressed_file(compressed: bytes, options: ParseOptions) -> tuple[list[ParseResult], list[bytes]]:
    """Sandbox task: like `parse_calendars`, for one file that is compressed with zlib."""
    decompressor, content = zlib.decompressobj(), BytesIO()
    # Decompressing at once would need twice the size of the file.
    while content.tell() <= MAX_FILE_BYTES and (
        chunk := decompressor.decompress(compressed, _DECOMPRESSION_CHUNK_BYTES)
    ):
        content.write(chunk)
        compressed = decompressor.unconsumed_tail
    return parse_calendars([[content.getvalue()]], options)


def parse_calendars(
    files_by_calendar: list[list[bytes]], options: ParseOptions
) -> tuple[list[ParseResult], list[bytes]]:
    """Sandbox task: parse calendars that each consist of one or more files.

    Return a result and a compressed, reduced file for each calendar.
    """
    results, reduced_files = [], []
    for files in files_by_calendar:
        try:
            result, reduced_file = _parse_calendar(files, options)
        except CalendarError as exc:
            result = ParseResult(error=str(exc), busy=(), appointments=[], unread_events=0, covers_until=options.end)
            reduced_file = b""
        results.append(result)
        reduced_files.append(reduced_file)
    return results, reduced_files


def _parse_calendar(files: list[bytes], options: ParseOptions) -> tuple[ParseResult, bytes]:
    user_tz = timezones.get_timezone(options.timezone)
    calendars, errors = [], []
    uid_numbers: dict[str, int] = {}
    contents = [content for file in files for content in extract_files(file)]
    for content in contents:
        try:
            calendars += extract_calendars(
                content,
                options.emails,
                options.start,
                transparent_is_busy=options.transparent_is_busy,
                uid_numbers=uid_numbers,
            )
        except CalendarError as exc:
            errors.append(exc)
            # An empty event counts as unread, also when the reduced file is parsed again.
            calendars.append(Component("VCALENDAR", components=[Component("VEVENT")]))
    # A CalDAV calendar has a file for each event. But each file of an archive is a whole calendar.
    is_archive = len(contents) > len(files)
    if errors and (is_archive or len(errors) == len(contents)):
        raise errors[0]

    busy, appointments, unread_events = compute_busy_times(
        calendars, user_tz, options.start, options.end, tentative_is_busy=options.tentative_is_busy
    )
    reduced_file = zlib.compress(serialize(*calendars))
    published_end = _compute_published_end(calendars, options.start)
    covers_until = min(published_end, options.end) if published_end else options.end
    uids: dict[str | None, str] = {str(number): digest_uid(uid) for uid, number in uid_numbers.items()}
    digested = [(start, end, uids[number]) for start, end, number in appointments]
    result = ParseResult(
        error="", busy=busy, appointments=digested, unread_events=unread_events, covers_until=covers_until
    )
    if options.is_new_upload:
        blocks = (block for content in contents for block in ical.iter_unfolded_blocks(content))
        result["has_no_copies"] = not any(_SIGN_OF_COPY.search(b"\n" + block) for block in blocks)
    return result, reduced_file


def looks_like_calendar(content: bytes) -> bool:
    """Return whether a file starts like a calendar or a ZIP archive. Runs in constant time."""
    if content.startswith(_ZIP_MAGIC):
        return True
    return ical.to_utf8(content[:_SNIFF_BYTES]).lstrip().upper().startswith(_BEGIN_VCALENDAR)


def extract_files(content: bytes) -> list[bytes]:
    """Return the calendar files in a ZIP archive, such as Google's export, or the file itself. Raise CalendarError."""
    if len(content) > MAX_FILE_BYTES:
        raise CalendarError(f"It is larger than {MAX_FILE_BYTES >> 20} MiB. {SIZE_REMEDY}")
    if not content.startswith(_ZIP_MAGIC):
        return [content]
    try:
        with ZipFile(BytesIO(content)) as archive:
            files = _read_archive(archive)
    except BadZipFile, EOFError, NotImplementedError, OSError, zlib.error:
        raise CalendarError("The ZIP file is damaged.") from None
    if not files:
        raise CalendarError("The ZIP file contains no .ics file.")
    return files


def _read_archive(archive: ZipFile) -> list[bytes]:
    members = [member for member in archive.infolist() if _is_calendar_file(member)]
    if len(members) > MAX_FILES:
        raise CalendarError(f"The ZIP file contains more than {MAX_FILES} calendars.")
    if any(member.flag_bits & _ZIP_ENCRYPTED_FLAG for member in members):
        raise CalendarError("The ZIP file is protected by a password. Upload it without one.")
    files = []
    remaining_bytes = MAX_FILE_BYTES
    for member in members:
        with archive.open(member) as stream:
            content = stream.read(remaining_bytes + 1)
        remaining_bytes -= len(content)
        if remaining_bytes < 0:
            raise CalendarError(
                f"The calendars in the ZIP file are larger than {MAX_FILE_BYTES >> 20} MiB. {SIZE_REMEDY}"
            )
        files.append(content)
    return files


def _is_calendar_file(member: ZipInfo) -> bool:
    name = member.filename.rpartition("/")[2].lower()
    # macOS adds a metadata file for each file: __MACOSX/._work.ics
    return name.endswith(_FILE_EXTENSIONS) and not name.startswith("._")


def _compute_published_end(calendars: list[Component], start: int) -> int | None:
    """Return the minute at which a calendar published by Exchange ends, or None for other calendars.

    Exchange publishes three months by default. A later event shows that the owner has chosen a longer range.
    """
    if not any(calendar.text("PRODID").startswith(_EXCHANGE_PRODID) for calendar in calendars):
        return None
    vevents = [component for calendar in calendars for component in calendar.components if component.name == "VEVENT"]
    start_dates = [match[0] for vevent in vevents if (match := _DATE_UP_TO_28TH.match(vevent.text("DTSTART")))]
    last_date = date.fromisoformat(max(start_dates)) if start_dates else EPOCH.date()
    return max((last_date - EPOCH.date() + DAY) // MINUTE, start + _EXCHANGE_DEFAULT_RANGE // MINUTE)
