"""Mistakes in the forms of bookings."""

from html import escape

import pytest

from tests.support.meetings.events import ANN, hour
from tests.support.pages.browsable import FORM, HTML, read_messages

pytestmark = pytest.mark.usefixtures("book")


def submit(client, **texts):
    form = {"title": "Talk", "attendees": ANN, **hour(9), **texts}
    return client.put("/bookings/a", form, format="multipart", headers=FORM)


def test_list_names_its_error_once_with_the_values(client):
    page = submit(client, attendees=f"Anna\n{ANN}\n<i")

    assert read_messages(page, "alert").startswith("Error: attendees: “Anna”, “<i”: Enter a valid email address. Go")
    assert page.text.count(escape("“Anna”, “<i”: Enter a valid email address.")) == 2


def test_query_names_its_error_once_too(client):
    page = client.get("/bookings", {"attendees": ["Anna", f"{ANN},Berg"]}, headers=HTML)

    assert read_messages(page, "alert") == "Error: attendees: “Anna”, “Berg”: Enter a valid email address."


def test_long_and_many_values_are_cut(client):
    page = submit(client, skipped="\n".join(f"{number}{'x' * 500}" for number in range(9)))

    assert "x…” and 4 more: Write" in read_messages(page, "alert")
    assert len(read_messages(page, "alert")) < 500


def test_date_in_another_format_is_told_the_format(client):
    message = read_messages(submit(client, repeat="weekly", until="24.12.2030"), "alert")

    assert "year-month-day" in message
    assert "exist" not in message
