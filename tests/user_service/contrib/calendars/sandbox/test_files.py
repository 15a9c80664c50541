"""Calendar files in all common encodings and archives."""

import zipfile
from io import BytesIO

import pytest

from tests.support.calendars.calendar_files import (
    END,
    NINE,
    NINE_IS_BUSY,
    START,
    calendar,
    event,
    minute,
    minutes,
    read_busy,
)
from tests.support.calendars.calendar_reader import sync_file
from user_service.contrib.calendars.sandbox.exceptions import CalendarParseError
from user_service.contrib.calendars.sandbox.files import MAX_FILE_BYTES, MAX_FILES, looks_like_calendar

# The zone and the title have letters that encodings write differently.
TEXT = calendar(event(NINE.replace("Europe/Berlin", "Zürich/W. Europe Standard Time"), "SUMMARY:Füße")).decode()
AFTERNOON = event("DTSTART:20261123T140000Z", "DURATION:PT1H")


def archive(*names: str, content: bytes = calendar(event(NINE))) -> bytes:
    file = BytesIO()
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED) as opened:
        for name in names:
            opened.writestr(name, content)
    return file.getvalue()


@pytest.mark.parametrize(
    "encoding",
    ["utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32", "utf-32-be", "cp1252", "iso8859-15", "cp850"],
)
def test_file_may_have_any_usual_encoding(encoding):
    content = TEXT.encode(encoding)

    assert looks_like_calendar(content)
    assert read_busy(content) == ([NINE_IS_BUSY], 0)


@pytest.mark.parametrize("line_end", ["\n", "\r", "\r\r\n", "\n\n", "\r\n\r\n"])
def test_lines_may_end_in_any_usual_way(line_end):
    folded = TEXT.replace("W. Europe", "W. Eu\r\n rope")

    assert read_busy(folded.replace("\r\n", line_end).encode()) == ([NINE_IS_BUSY], 0)


@pytest.mark.parametrize("content", [b"", b"hello", b"<html>", b"%PDF", b"\xff\xfeh\0", b"BEGIN:VCARD"])
def test_other_files_do_not_look_like_calendars(content):
    assert not looks_like_calendar(content)


def test_all_calendars_of_a_zip_file_are_parsed():
    file = BytesIO(archive("ann@example.org.ics"))
    with zipfile.ZipFile(file, "a") as opened:
        opened.writestr("Takeout/Calendar/Work.ICS", b"\xff\xfe" + calendar(AFTERNOON).decode().encode("utf-16-le"))
        opened.writestr("__MACOSX/._Work.ics", b"\0\5\26\7")
        opened.writestr("archive_browser.html", b"<html>")

    synced = sync_file(file.getvalue())

    assert looks_like_calendar(file.getvalue())
    assert synced.busy == (minutes(NINE_IS_BUSY), minutes("2026-11-23 14:00/15:00"))
    assert sync_file(stored=synced) == synced


@pytest.mark.parametrize(
    ("content", "reason"),
    [
        (archive("notes.txt"), "no .ics file"),
        (archive("work.ics")[:200], "damaged"),
        (archive("work.ics", content=b"hello"), "BEGIN:VCALENDAR"),
        (archive(*(f"{number}.ics" for number in range(MAX_FILES + 1))), "more than 100 calendars"),
        (archive("a.ics", "b.ics", content=b" " * (MAX_FILE_BYTES // 2 + 1)), "larger than 50 MiB"),
        (archive("work.ics").replace(b"PK\1\2\x14\x03\x14\0\0", b"PK\1\2\x14\x03\x14\0\1"), "password"),
    ],
)
def test_invalid_zip_file_reports_the_reason(content, reason):
    with pytest.raises(CalendarParseError, match=reason):
        sync_file(content)


def test_broken_file_in_a_zip_file_rejects_the_archive():
    file = BytesIO(archive("work.ics"))
    with zipfile.ZipFile(file, "a") as opened:
        opened.writestr("broken.ics", "BEGIN:VCALENDAR\r\nEND:VEVENT\r\n")

    with pytest.raises(CalendarParseError, match="does not match a BEGIN"):
        sync_file(file.getvalue())


def test_calendar_published_by_exchange_covers_90_days():
    exchange = "PRODID:Microsoft Exchange Server 2010\n"
    late = event("DTSTART:20270901T080000Z", "DURATION:PT1H", uid="2")
    yearly = event(NINE, "RRULE:FREQ=YEARLY")

    assert sync_file(calendar(yearly)).covers == (minute(START), minute(END))
    synced = sync_file(calendar(yearly).replace(b"PRODID:test", exchange.strip().encode()))
    assert synced.covers == (minute(START), minute(START) + 90 * 24 * 60)
    assert sync_file(stored=synced) == synced
    published_for_longer = sync_file(calendar(yearly, late).replace(b"PRODID:test", exchange.strip().encode()))
    assert published_for_longer.covers == (minute(START), minute("2027-09-02 00:00"))
