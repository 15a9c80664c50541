"""Pages of availability-service in a browser."""

import pytest
from rest_framework.test import APIClient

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
