"""The page Calendars, without JavaScript."""

import html
import re
from base64 import b64decode
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from http import HTTPStatus
from ipaddress import ip_network
from typing import Any
from zoneinfo import ZoneInfo

import pytest
import requests
from cryptography.fernet import Fernet
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client, override_settings
from rest_framework.test import APIClient

from common.api.limits import MAX_CALENDAR_BYTES
from tests.support.api.stub_server import StubServer, respond_with
from tests.support.pages.parsing import BROWSER, FormReader, read_form, read_markup
from tests.support.system.commands import call
from tests.support.system.servers import HOST, Service

CALENDARS = "/users/ann@example.org/calendars"
PAGE = "/week/ann@example.org/calendars"
SECRET = "private-4711"
TOMORROW = f"{datetime.now(UTC) + timedelta(days=1):%Y%m%d}"
_EVENT = (
    "BEGIN:VEVENT\r\nUID:{0}\r\nSUMMARY:Secret plans\r\nDTSTART:{1}T{0}0000Z\r\nDTEND:{1}T{0}3000Z\r\n{2}END:VEVENT\r\n"
)
BUSY, TENTATIVE = _EVENT.format("09", TOMORROW, ""), _EVENT.format("12", TOMORROW, "STATUS:TENTATIVE\r\n")
UNREADABLE = "BEGIN:VEVENT\r\nUID:x\r\nDTSTART:soon\r\nEND:VEVENT\r\n"


@pytest.fixture(autouse=True)
def _ann(ann: dict[str, Any]) -> None:
    """Store Ann."""


@pytest.fixture(autouse=True)
def _keys() -> Iterator[None]:
    """Set an encryption key, and allow fetching from this machine."""
    networks = [ip_network("127.0.0.0/8")]
    with override_settings(CALENDAR_KEYS=[Fernet.generate_key().decode()], CALENDAR_PRIVATE_NETWORKS=networks):
        yield


def file(*events: str, name: str = "my.ics") -> SimpleUploadedFile:
    """A calendar file with these events."""
    content = f"BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//test//EN\r\n{''.join(events)}END:VCALENDAR\r\n"
    return SimpleUploadedFile(name, content.encode(), "text/calendar")


def submit(visitor: Client, **fields: Any) -> Any:
    """Submit a form of the page."""
    token = read_form(visitor.get(PAGE))["csrfmiddlewaretoken"][0]
    return visitor.post(PAGE, {"csrfmiddlewaretoken": token} | fields)


def add_feed(visitor: Client, feed: StubServer, **fields: Any) -> Any:
    """Submit the form that adds a feed."""
    return submit(visitor, add="feed", name="Work", url=f"{feed.url}/{SECRET}.ics", **fields)


def sync_due() -> None:
    """Sync all calendars that are due."""
    assert call("run_worker", "--once").code == 0


def fetch_calendar(client: APIClient, name: str = "Work") -> dict[str, Any]:
    """Return a calendar from the API."""
    found: dict[str, Any] = client.get(f"{CALENDARS}/{name}").json()
    return found


def get_row_texts(page: Any) -> list[str]:
    """Return the text of each calendar on the page, without its buttons."""
    listed = re.findall(r"<li [^>]*>\s*<div>(.*?)</div>", page.content.decode(), re.DOTALL)
    return [" ".join(html.unescape(re.sub("<[^>]*>", " ", line)).split()) for line in listed]


def get_field_error(page: Any, field: str) -> str:
    """Return the error at a field."""
    return html.unescape(re.findall(rf'id="{field}_error">(.*?)</ul>', page.content.decode(), re.DOTALL)[0])


def format_timestamp(timestamp: str) -> str:
    """Format an API timestamp as the page does, in Ann's time zone."""
    shown = datetime.fromisoformat(timestamp).astimezone(ZoneInfo("Europe/Berlin"))
    return f"{shown:%a} {shown.day} {shown:%b, %H:%M}"


def test_feed_is_added_and_synced_without_showing_its_url(visitor: Client, client: APIClient) -> None:
    assert get_row_texts(visitor.get(PAGE)) == []
    with StubServer() as feed:
        feed.behave = respond_with(file(BUSY, TENTATIVE, UNREADABLE).read(), "200 OK", "text/calendar")
        added = add_feed(visitor, feed, is_free="on")

        assert (added.status_code, added["Location"]) == (HTTPStatus.FOUND, f"{PAGE}#saved")
        [row] = get_row_texts(visitor.get(PAGE))
        assert row == (
            f"Work Link to {HOST} Syncing. This takes a few seconds. Check again "
            "Until it has been read, you aren’t offered for meetings. You’re free during tentative events."
        )
        sync_due()

    stored_calendar = fetch_calendar(client)
    page = visitor.get(PAGE)
    read, due = format_timestamp(stored_calendar["as_of"]), format_timestamp(stored_calendar["next_read"])
    counts = "1 busy time found. Events that couldn’t be read: 1. You’re free during tentative events."
    assert get_row_texts(page) == [f"Work Link to {HOST} Up to date. Last synced: {read}. Next: {due}. {counts}"]
    assert SECRET not in page.content.decode()
    assert "Times are in Europe/Berlin time." in page.content.decode()
    assert stored_calendar["tentative"] == "free"


def test_page_shows_the_sync_error_and_can_retry(visitor: Client, client: APIClient) -> None:
    with StubServer() as feed:
        feed.behave = respond_with(file(BUSY).read(), "200 OK", "text/calendar")
        add_feed(visitor, feed)
        sync_due()
        for status, state in (
            ("500 Oops", f"Can’t be read. {HOST} answered with status 500."),
            ("410 Gone", f"Access denied. {HOST} no longer has this calendar."),
            ("200 OK", "Up to date."),
        ):
            feed.behave = respond_with(file(BUSY).read(), status, "text/calendar")
            assert submit(visitor, read="Work").status_code == HTTPStatus.FOUND
            assert "Syncing." in get_row_texts(visitor.get(PAGE))[0]
            sync_due()

            (line,) = get_row_texts(visitor.get(PAGE))
            assert line.startswith(f"Work Link to {HOST} {state}")
            assert f"Last synced: {format_timestamp(fetch_calendar(client)['as_of'])}. " in line
            assert "1 busy time found." in line


def test_password_of_an_account_is_never_shown(visitor: Client, client: APIClient) -> None:
    account = {"add": "caldav", "name": "Home", "url": "https://dav.example.org", "username": "ann"}

    assert submit(visitor, **account, password=f" {SECRET} ").status_code == HTTPStatus.FOUND

    assert (
        fetch_calendar(client, "Home").items()
        >= {"kind": "caldav", "host": "dav.example.org", "tentative": "busy"}.items()
    )
    page = visitor.get(PAGE).content.decode()
    assert "Account at dav.example.org" in page
    rejected = submit(visitor, **account | {"url": "ftp://dav.example.org"}, password=SECRET)
    assert rejected.status_code == HTTPStatus.BAD_REQUEST
    assert "https" in get_field_error(rejected, "caldav_url")
    assert 'name="username" value="ann"' in rejected.content.decode()
    assert SECRET not in page + rejected.content.decode()
    assert rejected["Cache-Control"] == "no-store"


def test_file_can_be_uploaded_without_encryption_keys(visitor: Client, client: APIClient) -> None:
    with override_settings(CALENDAR_KEYS=[]):
        page = visitor.get(PAGE).content.decode()
        assert re.findall(r'name="add" value="(\w+)"', page) == ["upload"]
        assert "has to set CALENDAR_KEYS" in page
        assert submit(visitor, add="upload", name="Büro", file=file(BUSY)).status_code == HTTPStatus.FOUND
        feed = submit(visitor, add="feed", name="Work", url="https://example.org")
        assert feed.status_code == HTTPStatus.SERVICE_UNAVAILABLE
        assert "operator has to set CALENDAR_KEYS" in feed.content.decode()
    sync_due()

    hint = "A file doesn’t update by itself. Replace it when your calendar changes."
    assert get_row_texts(visitor.get(PAGE)) == [f"Büro Uploaded file Imported. 1 busy time found. {hint}"]


def test_replacing_a_file_keeps_its_name_and_settings(visitor: Client, client: APIClient) -> None:
    submit(visitor, add="upload", name="Büro", file=file(BUSY), is_free="on")
    [query] = re.findall(r'href="(\?replace=[^"#]+)', visitor.get(PAGE).text)

    page = visitor.get(PAGE + query).text

    assert re.findall(r'id="add-(\w+)" class="add" name="add" open', page) == ["upload"]
    assert re.search(r'name="name" value="Büro"[^>]* id="upload_name"', page)
    assert re.findall(r'id="(upload_\w+)" checked', page) == ["upload_is_free", "upload_may_replace"]


def test_advice_for_a_reset_link_opens_a_form_that_keeps_the_settings(visitor: Client, client: APIClient) -> None:
    with StubServer() as feed:
        feed.behave = respond_with(b"", "404 Not Found")
        add_feed(visitor, feed, is_free="on", owner="ann@work.example")
        sync_due()
    [query] = re.findall(r'<a href="([^"#]+)#add-feed">enter the new link</a>', visitor.get(PAGE).text)

    page = visitor.get(PAGE + query).text

    assert re.findall(r'id="add-(\w+)" class="add" name="add" open', page) == ["feed"]
    assert re.findall(r'value="([^"]+)"[^>]* id="feed_', page) == ["Work", "ann@work.example"]
    assert re.findall(r'id="(feed_\w+)" checked', page) == ["feed_is_free", "feed_may_replace"]
    assert SECRET not in page


@pytest.mark.parametrize("language", ["en", "de", "es", "fr"])
def test_advice_on_the_password_in_a_link_works_for_every_character(visitor: Client, language: str) -> None:
    page = visitor.get(PAGE, headers={"Accept-Language": language}).text
    [advice] = re.findall(r'id="feed_url_helptext">(.*?)</', page)
    printable = "".join(map(chr, range(0x20, 0x7F)))
    for password in ("k9%Tq@2x", "a%41", printable):
        encoded = password
        for character, code in re.findall(r" (\S) \w+ (%\w\w)", html.unescape(advice)):
            encoded = encoded.replace(character, code)
        with StubServer() as feed:
            feed.behave = respond_with(file(BUSY).read(), "200 OK", "text/calendar")
            url = feed.url.replace("//", f"//ann:{encoded}@")
            assert submit(visitor, add="feed", name="Work", url=url, may_replace="on").status_code == HTTPStatus.FOUND
            sync_due()

        sent = [b64decode(received.headers["Authorization"].split()[1]).decode() for received in feed.received]
        assert sent == [f"ann:{password}"]


def list_headings_and_buttons(page: Any) -> list[str]:
    """Return the headings of the forms that add or replace a calendar, and the label of each one's button."""
    found = re.findall(r'<h2>([^<]* a calendar)</h2>|<button name="add" value="(\w+)">([^<]*)', page.text)
    return [heading or f"{kind}: {label}" for heading, kind, label in found]


def test_form_that_replaces_a_calendar_says_so(visitor: Client) -> None:
    account = {"add": "caldav", "name": "Home", "url": "https://dav.example.org", "username": "ann", "password": "x"}
    submit(visitor, **account)
    others = ["Add a calendar", "feed: Add", "upload: Add"]
    replacing = ["Replace a calendar", "caldav: Replace", *others]

    assert list_headings_and_buttons(visitor.get(PAGE)) == ["Add a calendar", "feed: Add", "caldav: Add", "upload: Add"]
    assert list_headings_and_buttons(visitor.get(f"{PAGE}?replace=Home")) == replacing
    assert list_headings_and_buttons(submit(visitor, **account | {"url": "dav"}, may_replace="on")) == replacing
    taken = submit(visitor, **account)
    assert list_headings_and_buttons(taken) == ["Add or replace a calendar", "caldav: Add or replace", *others]


def list_pages_with_notice(visitor: Client) -> list[str]:
    link = f'<a href="{PAGE}">Check your calendars</a>'
    return [path for path in ("/start", "/week/ann@example.org", "/event/new") if link in visitor.get(path).text]


def test_notice_is_shown_only_while_a_calendar_is_unread_or_has_failed(visitor: Client) -> None:
    visitor.get("/week", {"email": "ann@example.org"})  # the browser remembers her
    with StubServer() as feed:
        add_feed(visitor, feed)
        assert list_pages_with_notice(visitor) == ["/start", "/week/ann@example.org"]

        for status, pages in (
            ("200 OK", []),
            ("401 Unauthorized", ["/start", "/week/ann@example.org"]),
            ("500 Oops", ["/start", "/week/ann@example.org"]),
            ("200 OK", []),
        ):
            feed.behave = respond_with(file(BUSY, UNREADABLE).read(), status, "text/calendar")
            submit(visitor, read="Work")
            sync_due()

            assert list_pages_with_notice(visitor) == pages


def test_start_page_has_no_notice_for_another_visitor(visitor: Client, client: APIClient, create_user: Any) -> None:
    submit(visitor, add="upload", name="Broken", file=SimpleUploadedFile("my.ics", b"BEGIN:VCALENDAR"))
    sync_due()
    assert list_pages_with_notice(visitor) == ["/week/ann@example.org"]

    create_user("bob@example.org")
    visitor.get("/week", {"email": "bob@example.org"})
    assert "Check your calendars" not in visitor.get("/start").text

    client.delete("/users/bob@example.org")
    assert visitor.get("/start").status_code == HTTPStatus.OK


def test_start_page_opens_for_a_remembered_user_while_redis_is_down(without_redis: Service) -> None:
    page = requests.get(f"{without_redis.url}/start", cookies={"w2meet_email": "ann%40example.org"}, timeout=30)

    assert (page.status_code, "Create the link" in page.text) == (HTTPStatus.OK, True)


def test_events_marked_as_free_can_count_as_busy(visitor: Client, client: APIClient) -> None:
    holidays = BUSY.replace("END:VEVENT", "TRANSP:TRANSPARENT\r\nEND:VEVENT")
    submit(visitor, add="upload", name="Counted", file=file(holidays), is_transparent_busy="on")
    submit(visitor, add="upload", name="Ignored", file=file(holidays))
    sync_due()

    counted, ignored = get_row_texts(visitor.get(PAGE))
    assert "1 busy time found. You’re busy during events marked as free." in counted
    assert "0 busy times found. A file" in ignored
    assert fetch_calendar(client, "Counted")["transparent"] == "busy"


def test_large_upload_needs_no_writable_folder(visitor: Client, client: APIClient) -> None:
    upload = file(BUSY, f"X-PADDING:{'x' * (MAX_CALENDAR_BYTES - 2000)}\r\n")

    with override_settings(FILE_UPLOAD_TEMP_DIR="/dev/null"):
        response = submit(visitor, add="upload", name="Large", file=upload)

    assert response.status_code == HTTPStatus.FOUND
    assert fetch_calendar(client, "Large")["kind"] == "upload"


def test_invalid_upload_cannot_be_synced_again(visitor: Client) -> None:
    submit(visitor, add="upload", name="Old", file=SimpleUploadedFile("my.ics", b"BEGIN:VCALENDAR\r\nDTSTART\r\n"))
    sync_due()

    page = visitor.get(PAGE)
    (line,) = get_row_texts(page)
    assert line.startswith("Old Uploaded file Can’t be read. Remove it, or upload another file.")
    assert 'name="read"' not in page.content.decode()


def test_pushed_busy_times_can_be_removed(visitor: Client, client: APIClient) -> None:
    body = {"kind": "busy", "intervals": [{"start": "2030-01-01T09:00:00Z", "end": "2030-01-01T10:00:00Z"}]}
    client.put(f"{CALENDARS}/Robot", body, format="json")
    page = visitor.get(PAGE)
    sent_at = format_timestamp(fetch_calendar(client, "Robot")["as_of"])
    assert get_row_texts(page) == [f"Robot Sent by an app Up to date. Sent: {sent_at}. 1 busy time found."]
    text = page.content.decode()
    assert 'name="read"' not in text
    # The button is in a closed <details>, which asks for confirmation.
    assert text.index('<details class="ask">') < text.index('name="remove" value="Robot"')

    assert submit(visitor, remove="Robot").status_code == HTTPStatus.FOUND

    assert client.get(CALENDARS).json() == {"calendars": []}
    for action in ("read", "remove"):
        deleted = submit(visitor, **{action: "Robot"})
        assert deleted.status_code == HTTPStatus.NOT_FOUND
        assert "There is no calendar Robot." in deleted.content.decode()


def test_replacing_a_calendar_needs_confirmation(visitor: Client, client: APIClient) -> None:
    feed = {"add": "feed", "name": "Work", "url": "https://old.example.org"}
    assert "may_replace" not in visitor.get(PAGE).content.decode()
    submit(visitor, **feed)

    taken = submit(visitor, **feed | {"url": "https://new.example.org"})

    assert taken.status_code == HTTPStatus.CONFLICT
    assert "There is already a calendar Work." in get_field_error(taken, "feed_name")
    assert fetch_calendar(client)["host"] == "old.example.org"
    assert 'name="may_replace"' in taken.content.decode()
    assert (
        submit(visitor, **feed | {"url": "https://new.example.org"}, may_replace="on").status_code == HTTPStatus.FOUND
    )
    assert fetch_calendar(client)["host"] == "new.example.org"


@pytest.mark.parametrize(
    ("fields", "field", "message"),
    [
        ({"name": ""}, "name", "This field is required."),
        ({"name": "Работа"}, "name", "A name has up to 64 Latin letters"),
        ({"name": "x" * 65}, "name", "A name has up to 64 Latin letters"),
        ({"url": "calendar.ics"}, "url", "https"),
        ({"url": f"https://example.org/{'x' * 2000}"}, "url", "no more than 2000 characters"),
        ({"add": "upload", "file": file().name}, "file", "This field is required."),
        ({"add": "upload", "file": SimpleUploadedFile("my.ics", b"<html>")}, "file", "This is not a calendar"),
        ({"add": "upload", "file": SimpleUploadedFile("my.ics", b"")}, "file", "The submitted file is empty."),
        ({"add": "upload", "file": file("x" * MAX_CALENDAR_BYTES)}, "file", "This file is too large."),
        ({"add": "caldav"}, "username", "This field is required."),
    ],
    ids=[
        "no name",
        "cyrillic",
        "long name",
        "no address",
        "long address",
        "no file",
        "page",
        "empty",
        "large",
        "no user",
    ],
)
def test_error_is_shown_at_its_field_and_nothing_is_saved(
    visitor: Client, client: APIClient, fields: dict[str, Any], field: str, message: str
) -> None:
    sent = {"add": "feed", "name": "Work", "url": "https://example.org/a.ics"} | fields
    response = submit(visitor, **sent)

    assert response.status_code == HTTPStatus.BAD_REQUEST
    page = read_markup(response)
    assert message in get_field_error(response, f"{sent['add']}_{field}")
    assert page.count('class="add" name="add" open>') == page.count("autofocus") == page.count("data-unsaved") == 1
    assert client.get(CALENDARS).json() == {"calendars": []}


@pytest.mark.parametrize("fields", [{}, {"add": "busy", "name": "x"}, {"add": ""}, {"read": ""}])
def test_unknown_action_returns_400(visitor: Client, fields: dict[str, str]) -> None:
    assert submit(visitor, **fields).status_code == HTTPStatus.BAD_REQUEST


@pytest.mark.parametrize("action", ["read", "remove"])
def test_invalid_name_matches_no_calendar(visitor: Client, client: APIClient, action: str) -> None:
    longest = "x" * 64
    submit(visitor, add="feed", name=longest, url="https://example.org/a.ics")

    assert submit(visitor, **{action: f"{longest}y"}).status_code == HTTPStatus.BAD_REQUEST

    assert [calendar["name"] for calendar in client.get(CALENDARS).json()["calendars"]] == [longest]


def test_too_many_calendars_return_409(visitor: Client, client: APIClient) -> None:
    for number in range(20):
        client.put(f"{CALENDARS}/{number}", {"kind": "busy", "intervals": []}, format="json")

    response = submit(visitor, add="upload", name="Old", file=file(BUSY))

    assert response.status_code == HTTPStatus.CONFLICT
    assert "A user has at most 20 calendars." in response.content.decode()
    assert len(get_row_texts(response)) == 20


@pytest.mark.quick
@pytest.mark.parametrize("headers", [{"Origin": "http://evil.example"}, {"Cookie": ""}])
def test_form_without_csrf_token_is_rejected(visitor: Client, client: APIClient, headers: dict[str, str]) -> None:
    form = {"csrfmiddlewaretoken": read_form(visitor.get(PAGE))["csrfmiddlewaretoken"][0]}
    if "Cookie" in headers:
        visitor.cookies.clear()

    response = visitor.post(PAGE, form | {"add": "feed", "name": "x", "url": "https://example.org"}, headers=headers)

    assert response.status_code == HTTPStatus.FORBIDDEN
    assert client.get(CALENDARS).json() == {"calendars": []}


def test_file_over_the_body_limit_returns_a_page_with_413(server: Service) -> None:
    form = {"add": "upload", "name": "Old"}
    files = {"file": ("my.ics", b"x" * (MAX_CALENDAR_BYTES + 1))}

    with requests.Session() as session:
        session.headers.update({"Accept": BROWSER, "Origin": server.url})
        session.get(server.url + PAGE, timeout=30)
        response = session.post(server.url + PAGE, form, files=files, timeout=30)

    assert response.status_code == HTTPStatus.REQUEST_ENTITY_TOO_LARGE
    assert response.headers["Content-Type"] == "text/html; charset=utf-8"
    assert "This file is too large." in response.text


@pytest.mark.long
def test_input_is_kept_while_redis_is_down(without_redis: Service) -> None:
    session = requests.Session()
    token = FormReader(session.get(f"{without_redis.url}/week", timeout=30).text).fields["csrfmiddlewaretoken"]
    form = {"csrfmiddlewaretoken": token, "add": "upload", "name": "Old"}
    files = {"file": ("my.ics", file(BUSY).read())}
    saved = session.post(without_redis.url + PAGE, form, files=files, headers={"Origin": without_redis.url}, timeout=30)

    assert saved.status_code == HTTPStatus.SERVICE_UNAVAILABLE
    assert saved.headers["Retry-After"] == "1"
    assert "Redis cannot be reached. Try again in 1 second." in saved.text
    assert FormReader(saved.text).fields["name"] == ["Old"]
