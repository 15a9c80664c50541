"""Pages in the language of the browser."""

from html import unescape
from typing import Any

import pytest
from django.test import Client
from rest_framework.test import APIClient

from tests.support.pages.event_pages import create, save
from tests.support.pages.parsing import read_form
from tests.support.system.commands import call

TOO_MANY = {"min_attendees": 100_000}


@pytest.mark.parametrize(
    ("accepted", "language", "heading"),
    [
        ("de-AT,de;q=0.9,en;q=0.8", "de", "Finde eine Zeit, die allen passt"),
        ("it,fr-CA;q=0.9", "fr", "Trouvez un créneau qui convient à tout le monde"),
        ("es-MX", "es", "Encuentra una hora que les venga bien a todos"),
        ("it", "en-GB", "Find a time that suits everyone"),
        ("en-US,de;q=0.9", "en-US", "Find a time that suits everyone"),
        ("", "en-GB", "Find a time that suits everyone"),
    ],
)
def test_guest_pages_use_the_language_of_the_browser(accepted: str, language: str, heading: str) -> None:
    page = Client().get("/start", headers={"Accept-Language": accepted})

    assert f'<html lang="{language}"' in page.content.decode()
    assert f"<h1>{heading}</h1>" in page.content.decode()
    assert "Accept-Language" in page["Vary"]


def test_errors_are_translated_for_each_visitor() -> None:
    """REST framework's errors are translated too, although its fields cache the first translation."""
    messages = []
    for language in ("de", "fr", "en"):
        browser = Client(headers={"Accept-Language": language})
        form = read_form(browser.get("/event/new")) | {"kind": "weekdays", "weekdays": ["monday"]} | TOO_MANY
        messages.append(browser.post("/event/new", form).content.decode())

    for message, text in zip(
        messages, ("kleiner oder gleich 250", "inférieure ou égale à 250", "less than or equal to 250"), strict=True
    ):
        assert text in message


def test_unknown_participant_and_user_errors_are_translated() -> None:
    browser = Client(headers={"Accept-Language": "de"})
    path = create(browser)
    token = read_form(browser.get(path))

    rejected = browser.post(f"{path}/people", token | {"required": ["Ben"]})

    assert "Von Ben gibt es keine Antwort." in rejected.text
    rejected = save(browser, path, "", week="eve@example.org")
    assert "Niemand hat hier die E-Mail-Adresse eve@example.org." in rejected.text


def test_my_week_uses_the_language_of_the_browser() -> None:
    browser = Client(headers={"Accept-Language": "de"})

    created = browser.post("/week", read_form(browser.get("/week")) | {"email": "eva@example.org", "name": "Eva"})
    path = created["Location"]
    dates = f"{path}/dates"
    away = {"first": "2060-01-05", "last": "2060-01-07", "choice": "times", "times": "9 bis 12"}
    browser.post(dates, read_form(browser.get(dates)) | away)

    assert "Wer sehen kann" not in browser.get(path).text  # without a login, there is nothing to choose
    assert "Wann hast du normalerweise Zeit?" in browser.get(path).text
    assert "Mo., 5. Jan. – Mi., 7. Jan. 2060" in browser.get(dates).text
    assert "(3 Tage)" in browser.get(dates).text
    assert "Frei 09:00 bis 12:00" in browser.get(dates).text


def test_sync_error_is_translated(client: APIClient, ann: dict[str, Any]) -> None:
    """The error is stored in English, for API clients."""
    calendar = f"/users/{ann['email']}/calendars/old"
    client.put(calendar, b"BEGIN:VCALENDAR\nBEGIN:VEVENT", content_type="text/calendar")
    assert call("run_worker", "--once").code == 0

    assert client.get(calendar).json()["reason"] == "BEGIN:'VEVENT' has no END."
    for language, reason in {
        "de": "Zu BEGIN:'VEVENT' fehlt END.",
        "fr": "BEGIN:'VEVENT' n’a pas de END.",
        "es": "BEGIN:'VEVENT' no tiene END.",
        "en": "BEGIN:'VEVENT' has no END.",
    }.items():
        page = Client(headers={"Accept-Language": language}).get(f"/week/{ann['email']}/calendars")
        assert reason in unescape(page.text)


def test_api_errors_are_translated_on_pages(ann: dict[str, Any]) -> None:
    browser = Client(headers={"Accept-Language": "de", "Accept": "text/html"})
    dates = f"/week/{ann['email']}/dates"
    backwards = {"first": "2060-01-05", "last": "2060-01-01", "choice": "away"}

    assert "Unter dieser Adresse gibt es nichts." in browser.get("/event/").text
    assert "Es gibt keinen Kalender old." in browser.get(f"/week/{ann['email']}/calendars?choose=old").text
    rejected = browser.post(dates, read_form(browser.get(dates)) | backwards).text
    assert "Der letzte Tag darf nicht vor dem ersten liegen." in rejected


def test_api_stays_english() -> None:
    browser = Client(headers={"Accept-Language": "de"})
    browser.get("/start")

    response = browser.post("/events", {"weekdays": ["monday"]} | TOO_MANY, "application/json")

    assert "Ensure this value is less than or equal to 250." in response.content.decode()
    assert "This field is required." in response.content.decode()
