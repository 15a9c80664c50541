"""Fixtures: a mail server, a moved clock, and the people who meet."""

from urllib.parse import urlsplit

import pytest
from cryptography.fernet import Fernet
from django_redis import get_redis_connection

from tests.support.mail.mail_server import MailServer
from tests.support.meetings.moved_series import DAY, MOVED, WEEKLY
from tests.support.meetings.office import Office
from tests.support.store.crashes import Primaries


@pytest.fixture
def open_office(settings, time_machine, api_request, create_user, create_token):
    """Return a function that empties Redis, resets the clock, and returns a new Office."""
    with MailServer() as mail_server:
        settings.MAIL_URL, settings.MAIL_FROM = urlsplit(mail_server.url), "W2Meet <meetings@example.org>"
        settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
        yield lambda: Office(api_request, create_user, create_token, mail_server, time_machine)


@pytest.fixture
def office(open_office):
    return open_office()


@pytest.fixture
def book_once(office, scenarios):
    """Return a function that calls `book` for the first test of a module, and restores its meeting for the others."""

    def book_once(book):
        primaries = Primaries([get_redis_connection()])
        path, state = scenarios.restore_or_build(book.__code__, lambda: (book(), office.get_state()), primaries)
        office.set_state(state)
        return path

    return book_once


@pytest.fixture
def path(office, book_once):
    """The series of Ann and Ben, after the move and its emails."""

    def book():
        path = office.book(WEEKLY, "Ben")
        office.receive()
        assert office.move_date(path, DAY, MOVED).status_code == 302
        office.receive()
        return path

    return book_once(book)
