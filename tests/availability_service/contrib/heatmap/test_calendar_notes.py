"""Notes of the heat map about calendars that are out of date or incomplete."""

import re
from collections.abc import Callable, Sequence
from html import unescape
from typing import Any

import pytest
import requests
from rest_framework.test import APIClient

from availability_service import clients
from tests.support.api.stub_server import StubServer, respond_with
from tests.support.scheduling.queries import WEEK
from tests.support.scheduling.reference_model import minute
from tests.support.system.servers import Service
from tests.support.users.factories import ALWAYS, StoreUser, email

MONDAY, LATER = minute("2026-11-23T14:00Z"), minute("2028-01-05T00:00Z")
PATH = "/availability/heatmap"
FREE = "f" * 42

GetText = Callable[..., str]
SyncStatuses = dict[str, list[Any]]


@pytest.fixture
def send_query(stub_server: StubServer, client: APIClient, monkeypatch: pytest.MonkeyPatch) -> GetText:
    """Return a function that requests a heat map for calendars in the given state, and returns its text.

    The state comes from a stub of user-service: making a real calendar fail after it was read takes long.
    """
    monkeypatch.setattr(clients.user_client, "base_url", stub_server.url)

    def get_text(statuses: SyncStatuses, kind: str = "html", partial: Sequence[str] = (), **params: Any) -> str:
        timezones = {"UTC": dict.fromkeys(statuses, FREE)}
        body = {"timezones": timezones, "unknown": [], "calendars": statuses, "partial": partial}
        stub_server.behave = respond_with(body)
        response = client.get(PATH, {"attendees": list(statuses), "format": kind, **WEEK, **params})
        assert response.status_code == 200, response.content
        return " ".join(unescape(re.sub(r"<style>.*?</style>|<[^>]+>", " ", response.text, flags=re.DOTALL)).split())

    return get_text


def test_up_to_date_calendars_have_no_note(send_query: GetText) -> None:
    for kind in ("html", "svg"):
        assert "Some calendars" not in send_query({email("ann"): [MONDAY, False, False, LATER]}, kind)


@pytest.mark.quick
@pytest.mark.parametrize("kind", ["html", "svg"])
def test_note_describes_the_problem_of_each_calendar(kind: str, send_query: GetText) -> None:
    statuses: SyncStatuses = {
        "ann@example.org": [MONDAY, True, False, LATER],
        "bob@example.org": [None, True, True, None],
        "cyd@example.org": [MONDAY, False, False, minute("2026-11-25T00:00Z")],
    }

    displayed = send_query(statuses, kind, ["ann@example.org"], timezone="Europe/Berlin")

    sentences = [
        "A calendar of ann@example.org could not be synced lately. Its last sync was on Mon 23 Nov 2026, 15:00.",
        "A calendar of bob@example.org has not been synced yet.",
        "A calendar of cyd@example.org is known until Wed 25 Nov 2026, 01:00 only.",
        "A calendar of ann@example.org is only partly synced.",
    ]
    assert " ".join(sentences) in displayed
    note = "Some calendars may be out of date" if kind == "html" else "Some calendars are known only in part"
    assert displayed.count(note) == 1


def test_note_names_five_attendees_and_counts_the_others(send_query: GetText) -> None:
    displayed = send_query({email(f"p{number:02}"): [MONDAY, True, False, LATER] for number in range(12)})

    assert displayed.count("could not be synced lately. Its last sync was on") == 5
    assert "People with a calendar that could not be synced lately: 12." in displayed


@pytest.mark.parametrize("kind", ["html", "svg"])
def test_note_only_counts_attendees_if_names_is_false(kind: str, send_query: GetText) -> None:
    statuses: SyncStatuses = {email("ann"): [MONDAY, True, False, LATER]} | {
        email(name): [None, False, True, None] for name in ("bob", "cyd")
    }

    displayed = send_query(statuses, kind, list(statuses), names="false")

    assert (
        "People with a calendar that could not be synced lately: 1. "
        "People with a calendar that has not been synced yet: 2." in displayed
    )
    assert "People with a calendar that is only partly synced: 3." in displayed
    assert "Its last sync" not in displayed


def test_json_has_as_of_and_until_of_a_stale_calendar(send_query: GetText, client: APIClient) -> None:
    statuses: SyncStatuses = {email("ann"): [MONDAY, True, False, LATER], email("bob"): [MONDAY, False, False, LATER]}
    send_query(statuses, partial=[email("bob")])

    result = client.get("/availability/common", {"attendees": list(statuses), **WEEK}).json()

    assert result["calendars"]["stale"] == [email("ann")]
    assert result["calendars"]["partial"] == [email("bob")]
    assert result["calendars"]["readings"] == {
        email("ann"): {"as_of": "2026-11-23T14:00:00+00:00", "until": "2028-01-05T00:00:00+00:00"}
    }


def test_real_calendar_that_has_not_been_synced_is_mentioned(
    users: Service, store_user: StoreUser, client: APIClient
) -> None:
    ann = store_user("ann", *ALWAYS)
    url = f"{users.url}/users/{ann}/calendars/file"
    assert (
        requests.put(url, b"BEGIN:VCALENDAR", headers={"Content-Type": "text/calendar"}, timeout=30).status_code == 202
    )

    page = client.get("/heatmap", {"attendees": ann, **WEEK})

    assert "A calendar of Ann has not been synced yet." in page.text


@pytest.mark.parametrize(
    ("body", "reason"),
    [
        (None, "usually not free then"),
        ({"overrides/2026-11-23": {"intervals": []}}, "not free on these dates"),
        (
            {
                "calendars/work": {
                    "kind": "busy",
                    "intervals": [{"start": "2026-11-23T00:00:00Z", "end": "2026-11-24T00:00:00Z"}],
                }
            },
            "busy in their calendar",
        ),
    ],
)
def test_page_shows_why_a_blocker_is_unavailable(
    body: Any, reason: str, users: Service, store_user: StoreUser, client: APIClient
) -> None:
    ann = store_user("ann", *(["monday 09-12"] if body else []))
    for path, content in (body or {}).items():
        assert requests.put(f"{users.url}/users/{ann}/{path}", json=content, timeout=30).status_code == 201
    group = [ann, store_user("bob", "monday 10-12")]

    page = client.get("/heatmap", {"attendees": group, **WEEK})

    assert f"<li><b>Ann</b>: {reason}</li>" in page.text
