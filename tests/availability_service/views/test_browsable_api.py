"""Pages of availability-service in a browser."""

import pytest
import requests
from rest_framework.test import APIClient

from tests.support.pages.browsable import HTML, read_links, read_messages, read_rows
from tests.support.pages.parsing import BROWSER, read_raw_body
from tests.support.scheduling.queries import WEEK
from tests.support.users.factories import StoreUser


def test_a_browser_gets_the_browsable_api(store_user: StoreUser, client: APIClient) -> None:
    query = {"attendees": [store_user("ann", "monday 09-12"), store_user("bob", "monday 08-11")], **WEEK}

    response = client.get("/availability/common", query, headers={"Accept": BROWSER})

    assert response.status_code == 200
    assert response["Content-Type"] == "text/html; charset=utf-8"
    assert "2026-11-23T09:00:00+00:00" in response.text
    assert "<h1>Common Time</h1>" in response.text
    assert "Find the times at which a group can meet." in response.text


def test_raw_tab_keeps_a_successful_query(store_user: StoreUser, client: APIClient) -> None:
    query = {"attendees": [store_user("cyd", "monday 09-12")], **WEEK}

    page = client.post("/availability/common", query, format="json", headers={"Accept": BROWSER})

    assert (page.status_code, read_raw_body(page)) == (200, query)


def test_raw_tab_starts_with_the_query_of_the_page(store_user: StoreUser, client: APIClient) -> None:
    path = "/availability/common"
    kim, lee = store_user("kim", "monday 09-12"), store_user("lee", "monday 08-11")
    query = {"attendees": f"{kim},{lee}", "min_attendees": "1", "names": "false", **WEEK}

    body = read_raw_body(client.get(path, query | {"format": "api"}, headers={"Accept": BROWSER}))

    assert body == {"attendees": [kim, lee], "min_attendees": 1, "names": False, **WEEK}
    assert client.post(path, body, format="json").json() == client.get(path, query).json()


def test_raw_tab_starts_with_a_query_that_is_too_large_for_get(client: APIClient) -> None:
    query = {"attendees": [f"user{number}@example.org" for number in range(51)]}

    page = client.get("/availability/common", query, headers={"Accept": BROWSER})

    assert (page.status_code, read_raw_body(page)) == (400, query)


@pytest.mark.parametrize("query", ["", "?format=api"])
def test_raw_tab_starts_with_an_example_before_any_query(client: APIClient, query: str) -> None:
    page = client.get(f"/availability/common{query}", headers={"Accept": BROWSER})

    assert read_raw_body(page) == {"attendees": ["ann@example.org", "bob@example.org"]}


def test_the_root_links_to_all_endpoints(client: APIClient) -> None:
    links = client.get("/").json()

    assert links.pop("service") == "availability-service"
    assert links["common"] == "http://testserver/availability/common"
    assert all(client.get(link).status_code != 404 for link in links.values())


def test_table_has_each_interval_and_cuts_a_long_list_of_names(store_user: StoreUser, client: APIClient) -> None:
    others = [store_user(f"p{number}") for number in range(7)]
    query = {"attendees": store_user("ann", "monday 22-24"), "optional_attendees": others}

    page = client.get("/availability/common", {**query, "start": "2037-11-23"}, headers=HTML)

    assert read_rows(page) == [
        {
            "Time": "Mon 23 Nov 2037, 22:00 to Tue 24 Nov 2037, 00:00",
            "Minutes": "120",
            "Free": "1",
            "Not free": f"{' '.join(others[:5])} and 2 more",
        }
    ]


def test_table_tells_the_two_passes_of_a_repeated_hour_apart(store_user: StoreUser, client: APIClient) -> None:
    query = {"attendees": store_user("ann", "sunday 00-01"), "timezone": "Europe/Berlin", "start": "2037-10-25"}

    [row] = read_rows(client.get("/availability/common", query, headers=HTML))

    assert row == {"Time": "Sun 25 Oct 2037, 02:00 CEST to 02:00 CET", "Minutes": "60"}


def test_empty_result_leads_to_the_week_of_an_attendee_without_hours(store_user, client, users, settings) -> None:
    settings.PUBLIC_URLS = {**settings.PUBLIC_URLS, "user-service": users.url}
    requests.post(f"{users.url}/users", json={"email": "new@example.org", "name": "New"}, timeout=30).raise_for_status()
    query = {"attendees": ["new@example.org", store_user("ann", "monday 09-12")], **WEEK}

    page = client.get("/availability/common", query, headers=HTML)

    url = read_links(page)["Edit the weekly availability of new@example.org"]
    assert url == f"{users.url}/users/new@example.org/availability"
    assert "later end" not in read_messages(page)
    assert '<details class="well" open>' in page.text


def test_empty_result_for_one_attendee_advises_other_dates_but_no_quorum(store_user, client) -> None:
    query = {"attendees": store_user("ann", "monday 09-12"), "start": "2037-11-24", "end": "2037-11-25"}

    messages = read_messages(client.get("/availability/common", query, headers=HTML))

    assert "Try another start or a later end." in messages
    assert "min_attendees" not in messages
