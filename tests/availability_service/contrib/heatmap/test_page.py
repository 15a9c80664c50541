"""The heat map as a page, at its own URL and as a format of the API."""

import re
from html import unescape
from itertools import chain
from urllib.parse import urlsplit

import pytest
import requests
from django.http import QueryDict
from django.test import override_settings
from rest_framework.test import APIClient

from availability_service.contrib.heatmap.grid import (
    MAX_NAMES_PER_LIST,
    MAX_NAMES_PER_PAGE,
    MIN_NAMES_PER_LIST,
    build_cells,
    build_details,
)
from availability_service.contrib.heatmap.models import Heatmap
from availability_service.contrib.heatmap.services import split_into_hours
from common.domain.group import AttendeeIndex, Quorum, Segment
from common.domain.timezones import get_timezone
from common.domain.window import Window
from common.scheduling.models import CommonTime, ResolvedQuery
from tests.support.pages.parsing import BROWSER, find_loaded_urls, read_markup
from tests.support.scheduling.queries import WEEK
from tests.support.system.servers import HOST, Service, free_port
from tests.support.users.factories import ALWAYS, StoreUser, emails

PATH, API = "/heatmap", "/availability/heatmap"
PUBLIC_URLS = {"user-service": "https://week.example.org", "suggestion-service": "https://find.example.org"}
MONDAY = {"start": "2026-11-23", "end": "2026-11-24"}
CELL = re.compile(r'<a class="h\d[^"]*" href="#([^"]+)"')
SIGN = re.compile(r'<li><span class="(h\d[^"]*)">(.*?)</span> (.*?)</li>')
DETAILS = re.compile(r'<a id="(who-\d+)" hidden></a>\s*<section>(.*?)</section>')


def get_attendee_lists(page: str) -> list[str]:
    """Return the text of each distinct list of attendees that the hours link to."""
    return [
        " ".join(unescape(re.sub("</?(b|p)>", " ", text)).replace(" :", ":").split())
        for _, text in DETAILS.findall(page)
    ]


def test_a_first_visit_shows_the_form(client: APIClient) -> None:
    page = client.get(PATH)

    assert (page.status_code, page["Content-Type"]) == (200, "text/html; charset=utf-8")
    assert 'name="attendees"' in page.text
    assert "<table" not in page.text
    assert 'role="alert"' not in page.text
    assert all(address.startswith("/static/") for address in find_loaded_urls(page.text))


@pytest.mark.time_machine("2026-11-22T00:00Z")  # past hours are never the best
def test_a_query_in_the_url_shows_the_map(store_user: StoreUser, client: APIClient) -> None:
    page = client.get(
        PATH, {"attendees": [store_user("ann", "monday 09-12"), store_user("bob", "monday 11-13")], **WEEK}
    )

    assert page.status_code == 200
    assert len(CELL.findall(page.text)) == 7 * 4  # the hours in which anyone is free
    assert "No one is free before 09:00. No one is free after 13:00." in page.text
    assert 'aria-label="Mon 23 Nov 11:00 to 12:00: 2 of 2 free">2</a>' in page.text
    assert "<li>Mon 23 Nov 11:00 to 12:00: 2 of 2 free</li>" in page.text


def test_a_query_that_the_form_cannot_express_leaves_it_empty(
    store_user: StoreUser, client: APIClient, users: Service
) -> None:
    query = {
        "pools": [{"attendees": [store_user("ann", "monday 09-12"), store_user("bob", "monday 11-13")]}],
        **WEEK,
    }

    page = client.post(f"{API}?format=html", query, format="json")

    assert page.status_code == 200
    assert CELL.search(page.text)
    assert "errorlist" not in read_markup(page)


@pytest.mark.time_machine("2026-11-22T00:00Z")  # past hours are never the best
def test_buffer_in_the_url_is_applied(store_user: StoreUser, client: APIClient, users: Service) -> None:
    ann = store_user("ann", "monday 09-12")
    call = {"kind": "busy", "intervals": [{"start": "2026-11-23T09:00:00Z", "end": "2026-11-23T10:00:00Z"}]}
    assert requests.put(f"{users.url}/users/{ann}/calendars/calls", json=call, timeout=30).status_code == 201

    page = client.get(PATH, {"attendees": ann, "buffer": 60, **WEEK}).text

    assert re.findall("<li>(Mon .*? free)</li>", page) == ["Mon 23 Nov 11:00 to 12:00: 1 of 1 free"]
    assert "buffer=60" in page
    assert '<input type="hidden" name="buffer" value="60"' in page
    assert "buffer: " in client.get(PATH, {"attendees": ann, "buffer": -1}).text


def test_the_form_redirects_to_a_url_that_can_be_shared(store_user: StoreUser, client: APIClient) -> None:
    ann, bob = store_user("ann", "monday 09-12"), store_user("bob", "monday 11-13")
    form = {
        "attendees": f"Ann <{ann}>; {bob}",
        "optional_attendees": "",
        "min_attendees": "1",
        "start": "2026-11-23",
        "last_day": "2026-11-23",
        "timezone": "Europe/Berlin",
    }

    response = client.get(PATH, form)

    assert response.status_code == 302
    assert QueryDict(urlsplit(response["Location"]).query).dict() == {
        "attendees": bob,
        "min_attendees": "1",
        "timezone": "Europe/Berlin",
        **MONDAY,
    }
    assert len(CELL.findall(client.get(response["Location"]).text)) == 4


@override_settings(PUBLIC_URLS=PUBLIC_URLS)
def test_links_to_other_pages_carry_the_query(store_user: StoreUser, client: APIClient) -> None:
    query = f"attendees={store_user('ann')}&start=2026-11-23&end=2026-11-24"

    page = unescape(client.get(f"{PATH}?{query}").text)

    assert 'href="https://week.example.org/week"' in page
    links = re.findall(r'href="https://find\.example\.org/find\?([^"]*)"', page)
    picture = re.findall(r'href="/availability/heatmap\?([^"]*)"', page)
    assert [QueryDict(link) for link in links] == [QueryDict(query)] * 3
    assert [QueryDict(link) for link in picture] == [QueryDict(f"{query}&format=svg")]
    assert client.get(f"{API}?{picture[0]}")["Content-Type"] == "image/svg+xml; charset=utf-8"


def test_hours_with_the_same_attendees_share_their_text(store_user: StoreUser, client: APIClient) -> None:
    group = [store_user("ann", "monday 09-12"), store_user("bob", "monday 11-13")]

    page = client.get(PATH, {"attendees": group, **WEEK}).text

    cells = CELL.findall(page)
    assert {name for name, _ in DETAILS.findall(page)} == set(cells)
    assert get_attendee_lists(page) == [
        "0 of 2 free Not free: Ann, Bob",
        "1 of 2 free: Ann Not free: Bob",
        "2 of 2 free: Ann, Bob",
        "1 of 2 free: Bob Not free: Ann",
    ]


def test_attendees_who_are_free_for_part_of_an_hour_are_listed_with_minutes(
    store_user: StoreUser, client: APIClient
) -> None:
    raj = store_user("raj", "monday 15-18", timezone="Asia/Kathmandu")

    page = client.get(PATH, {"attendees": raj, **MONDAY}).text

    expected = "0 of 1 free 1 for a part of the hour: Raj (45 minutes)"
    assert expected in get_attendee_lists(page)


def test_the_legend_shows_the_attendee_counts_of_each_color(store_user: StoreUser, client: APIClient) -> None:
    def legend(attendees: int) -> list[tuple[str, str]]:
        page = client.get(PATH, {"attendees": group[:attendees], **MONDAY})
        return re.findall(r'<li class="h(\d)">([^<]+)</li>', page.text)

    group = [store_user(f"p{number}") for number in range(20)]

    assert legend(3) == [("0", "0"), ("3", "1"), ("6", "2"), ("9", "3")]
    assert legend(20)[:4] == [("0", "0"), ("1", "1–2"), ("2", "3–4"), ("3", "5–6")]
    assert legend(20)[-1] == ("9", "18–20")


def test_a_long_window_has_a_table_for_each_week(store_user: StoreUser, client: APIClient) -> None:
    page = client.get(PATH, {"attendees": store_user("ann"), "start": "2026-11-23", "end": "2026-12-09"}).text

    assert re.findall(r"<caption>(.*?)</caption>", page) == [
        "23 Nov 2026 – 29 Nov 2026",
        "30 Nov 2026 – 6 Dec 2026",
        "7 Dec 2026 – 8 Dec 2026",
    ]


@pytest.mark.parametrize(
    ("date", "cells"), [("2026-03-29", [1, 1, 0, 1]), ("2026-10-25", [1, 1, 2, 1])], ids=["skipped", "repeated"]
)
def test_a_skipped_hour_is_a_gap_and_a_repeated_one_shares_its_row(
    store_user: StoreUser, client: APIClient, date: str, cells: list[int]
) -> None:
    query = {
        "attendees": store_user("ann", *ALWAYS),
        "start": f"{date[:-2]}22",
        "end": f"{date[:-2]}{int(date[-2:]) + 1}",
    }

    page = client.get(PATH, {**query, "timezone": "Europe/Berlin"}).text

    rows = [row.rpartition("<td>")[2] for row in re.findall(r'<tr><th scope="row">.*?</tr>', page)]
    assert [len(CELL.findall(row)) for row in rows][:4] == cells


def test_emails_are_escaped(store_user: StoreUser, client: APIClient) -> None:
    page = client.get(PATH, {"attendees": [store_user("o'neil&b", "monday 09-12")], **MONDAY}).text

    assert "o&#x27;neil&amp;b@example.org" in page
    assert "neil&b" not in page


@pytest.mark.parametrize("query", ["attendees=", "attendees=<script>alert(1)</script>", "attendees=a@b.org&start=x"])
def test_errors_are_shown_in_the_form(client: APIClient, query: str) -> None:
    page = client.get(f"{PATH}?{query}")

    assert page.status_code == 400
    assert 'aria-invalid="true"' in read_markup(page)
    assert "autofocus" in page.text
    assert "<script>alert" not in page.text


@override_settings(PUBLIC_URLS=PUBLIC_URLS)
def test_unknown_attendees_are_listed_above_the_form(store_user: StoreUser, client: APIClient) -> None:
    page = client.get(PATH, {"attendees": [store_user("ann"), "a+b@x.org"], "optional_attendees": "nor@example.org"})

    assert page.status_code == 404
    assert "These people haven’t joined yet:" in page.text
    assert "nor@example.org" in page.text
    assert 'value="https://week.example.org/week?next=' in page.text
    assert "ann@example.org\na+b@x.org</textarea>" in page.text


@pytest.mark.long
def test_the_query_is_kept_while_user_service_is_down() -> None:
    with Service("availability-service", USER_SERVICE_URL=f"http://{HOST}:{free_port()}") as service:
        page = requests.get(f"{service.url}{PATH}", {"attendees": "ann@example.org"}, timeout=30)

    assert page.status_code == 503
    assert "We can’t look up who’s free at the moment." in page.text
    assert '<a href="?attendees=ann@example.org">Try again</a>' in page.text
    assert "ann@example.org</textarea>" in page.text


def test_the_number_of_names_on_a_page_is_limited() -> None:
    def max_names(hours: int) -> int:
        emails = [f"p{number:04}@example.org" for number in range(100)]
        window = Window(0, 60 * hours, get_timezone("UTC"))
        query = ResolvedQuery(emails, [], 100, window, include_names=True, include_attendance=False)
        # Each hour has different attendees, but never the first fifty.
        segments = [Segment(60 * position, 60 * position + 60, position) for position in range(hours)]
        group = CommonTime(query, AttendeeIndex(tuple(emails)), segments, None, None)
        heatmap = Heatmap(group, split_into_hours(segments, window, [Quorum(0, 1)]))
        details = build_details(heatmap, chain.from_iterable(build_cells(heatmap)))
        assert len(details) == hours
        absent = details["who-0"][-1]
        assert (absent.names, absent.omitted_count) == (emails[: len(absent.names)], 100 - len(absent.names))
        return len(absent.names)

    assert (max_names(1), max_names(2208)) == (MAX_NAMES_PER_LIST, MIN_NAMES_PER_LIST)
    assert max_names(500) == MAX_NAMES_PER_PAGE // 1000


def test_a_page_of_92_days_has_less_than_500_kb(store_user: StoreUser, client: APIClient) -> None:
    group = [store_user(f"p{number}", f"monday {number % 12:02}-{number % 12 + 9:02}") for number in range(100)]

    page = client.get(PATH, {"attendees": group, "start": "2026-11-23", "end": "2027-02-23"})

    assert len(CELL.findall(page.text)) == 92 * 20
    assert len(page.content) < 500_000


def test_the_api_returns_the_page_for_format_html(store_user: StoreUser, client: APIClient) -> None:
    query = {"attendees": [store_user("ann", "monday 09-12")], **MONDAY}

    browsable = client.get(API, query, headers={"Accept": BROWSER})
    page = client.get(API, {**query, "format": "html"})
    posted = client.post(f"{API}?format=html", query, format="json")

    for response in (page, posted, browsable):
        assert response.status_code == 200
        assert response["Content-Type"] == "text/html; charset=utf-8"
        assert "script-src 'self'" in response["Content-Security-Policy"]
    assert [len(CELL.findall(response.text)) for response in (page, posted, browsable)] == [3, 3, 0]
    for response in (page, posted):
        assert "ann@example.org</textarea>" in response.text
        assert 'value="2026-11-23"' in response.text
    assert "&quot;quorum_minutes&quot;" in browsable.text


@pytest.mark.parametrize("names", ["true", "false"])
def test_names_false_hides_names_on_the_page(store_user: StoreUser, client: APIClient, names: str) -> None:
    query = {"attendees": [store_user("ann", "monday 09-12")], "names": names, **MONDAY}

    page = client.get(API, {**query, "format": "html"}).text

    assert ("1 of 1 free: Ann" in get_attendee_lists(page)) == (names == "true")
    assert ("1 of 1 free" in get_attendee_lists(page)) == (names == "false")


def test_errors_of_the_api_are_shown_on_the_page(store_user: StoreUser, client: APIClient) -> None:
    ann = store_user("ann")

    unknown = client.get(API, {"attendees": "no@example.org", "format": "html"})
    posted = client.post(f"{API}?format=html", {"attendees": ["no@example.org"]}, format="json")
    typo = client.get(API, {"attendees": ann, "atendees": ann, "format": "html"})
    nothing = client.get(API, {"format": "html"})

    assert [response.status_code for response in (unknown, posted, typo, nothing)] == [404, 404, 400, 400]
    assert "<b>no@example.org</b> hasn’t joined yet." in unknown.text
    assert "<b>no@example.org</b> hasn’t joined yet." in posted.text
    assert "atendees: Unknown field." in typo.text
    assert 'name="attendees"' in nothing.text


@pytest.mark.parametrize("representation", ["html", "svg"])
def test_options_has_no_image(client: APIClient, representation: str) -> None:
    assert client.options(f"{API}?format={representation}").status_code == 404
    assert client.options(API, headers={"Accept": BROWSER}).status_code == 200


def test_names_are_in_alphabetical_order(store_user: StoreUser, client: APIClient, users: Service) -> None:
    """The order depends neither on the emails, nor on accents or case."""
    group = [store_user(name, "monday 09-12") for name in ("a", "b", "c", "d")]
    for item, name in zip(group, ("Zoe", "Élodie", "anna", "Ben"), strict=True):
        assert requests.patch(f"{users.url}/users/{item}", json={"name": name}, timeout=30).status_code == 200

    page = client.get(PATH, {"attendees": group, **MONDAY}).text

    assert "anna, Ben, Élodie and Zoe" in page
    assert "4 of 4 free: anna, Ben, Élodie, Zoe" in get_attendee_lists(page)


@pytest.mark.time_machine("2026-11-22T00:00Z")  # past hours are never the best
def test_hours_without_a_required_attendee_are_set_apart_and_explained(
    store_user: StoreUser, client: APIClient
) -> None:
    required = [store_user("ann", "monday 09-13"), store_user("bob", "monday 10-12:30")]
    query = {"attendees": required, "optional_attendees": store_user("cyd", "monday 09-10", "monday 11-12"), **MONDAY}

    page = client.get(PATH, query).text

    assert re.findall(r'<a class="(h\d[^"]*)"[^>]*>(.*?)</a>', page) == [
        ("h0 unfit", "2"),
        ("h6", "2"),
        ("h9 best", "3"),
        ("h3", "1+"),
    ]
    assert "09:00 to 10:00: 2 of 3 free, can’t meet" in page
    assert "optional: Cyd" in page
    assert "2 of 3 free: Ann, Cyd (optional) Not free: Bob" in get_attendee_lists(page)
    assert SIGN.findall(page) == [
        ("h9 best", "3", "best hours"),
        ("h3", "1+", "more for a part of the hour"),
        ("h0 unfit", "2", "can’t meet"),
    ]


def test_optional_attendees_alone_never_look_like_a_meeting(store_user: StoreUser, client: APIClient) -> None:
    query = {"attendees": store_user("ann"), "optional_attendees": store_user("cyd", "monday 09-10"), **MONDAY}

    assert re.findall(r'<a class="(h\d[^"]*)"', client.get(PATH, query).text) == ["h0 unfit"]


def test_hours_keep_their_colors_if_only_the_number_of_attendees_counts(
    store_user: StoreUser, client: APIClient
) -> None:
    attendees = [store_user("ann", "monday 09-11"), store_user("bob", "monday 10-11"), store_user("cyd")]

    page = client.get(PATH, {"attendees": attendees, "min_attendees": 2, **MONDAY}).text

    assert re.findall(r'<a class="(h\d)', page) == ["h3", "h6"]
    assert "can’t meet" not in page
    assert "with at least 2 of them" in page


def test_a_form_with_600_addresses_gets_a_page(store_user: StoreUser, client: APIClient) -> None:
    known = [store_user("ann", "monday 09-12"), store_user("bob", "monday 11-13")]
    attendees = " ".join([*known, *(f"firstname.lastname.{email}" for email in emails(598))])

    page = client.get(PATH, {"attendees": attendees, "start": "2026-11-23", "last_day": "2026-11-23"})

    assert (page.status_code, page["Content-Type"]) == (200, "text/html; charset=utf-8")
    assert len(CELL.findall(page.text)) == 4


@pytest.mark.time_machine("2030-01-07T09:20Z")
def test_the_map_and_its_picture_show_the_last_day_to_its_end(store_user: StoreUser, client: APIClient) -> None:
    ann, last_hour = store_user("ann", "monday 23-24"), "Mon 14 Jan 23:00 to 00:00: 1 of 1 free"

    page = client.get(PATH, {"attendees": ann}).text

    assert last_hour in page
    [picture_url] = re.findall('href="([^"]+format=svg)"', page)
    assert last_hour in client.get(unescape(picture_url)).text
    assert last_hour not in client.get(API, {"attendees": ann, "format": "svg"}).text
