"""The page Find a time."""

import re
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from html import unescape
from typing import Any
from urllib.parse import parse_qs, parse_qsl, unquote, urlsplit
from zoneinfo import ZoneInfo

import pytest
import requests
import time_machine
from django.test import Client
from pytest_django import Settings

from suggestion_service import clients
from tests.support.calendars import ical_parsers
from tests.support.pages.find_page import WEEK, page_text
from tests.support.pages.parsing import find_loaded_urls, read_markup
from tests.support.scheduling.queries import get_local_noon
from tests.support.system.servers import HOST, Service, free_port
from tests.support.users.factories import ALWAYS, StoreUser, email, emails

ANN, BOB, CYD = email("ann"), email("bob"), email("cyd")
PUBLIC = {
    "user-service": "https://users.example.org",
    "availability-service": "https://map.example.org",
    "suggestion-service": "",
}

Find = Callable[..., Any]


@pytest.fixture
def find() -> Find:
    """Return a function that submits the form, follows the redirect and checks the status: 200 by default."""

    def send(status: int = 200, **fields: Any) -> Any:
        response = Client().get("/find", fields, follow=True)
        assert response.status_code == status, response.content
        return response

    return send


@pytest.fixture
def two_attendees(store_user: StoreUser, availability: Service) -> list[str]:
    """Store Ann and Bob, who can meet on Monday from 9 to 11 UTC."""
    return [store_user("ann", "monday 09-12"), store_user("bob", "monday 08-11")]


def query_string_of(result: Any) -> str:
    """Return the query string of a page."""
    return unquote(result.request["QUERY_STRING"])


def rows(response: Any) -> list[list[str]]:
    """Return when each suggested meeting is, and who can come."""
    return [
        [
            " ".join(unescape(re.sub(r"<[^>]+>", "", text)).split())
            for text in re.findall("<(?:h2|p class).*?</(?:h2|p)>", item)[:2]
        ]
        for item in re.findall("<li>(.*?)</li>", response.text.partition('<ol class="meetings"')[2], re.DOTALL)
    ]


def links(response: Any, text: str) -> list[str]:
    """Return the targets of the links with this text."""
    return [
        unescape(link)
        for link in re.findall(rf'href="([^"]*)"[^>]*>(?:<svg.*?</svg>)?{re.escape(text)}<', response.text)
    ]


def test_a_first_visit_shows_the_form_without_errors() -> None:
    page = Client().get("/find")

    assert page.status_code == 200
    markup = read_markup(page)
    assert 'name="attendees"' in markup
    assert "data-own-zone" in markup
    assert not [item for item in ("data-asked", 'role="alert"', "errorlist") if item in markup]


@pytest.mark.quick
def test_the_best_times_are_shown_in_the_chosen_time_zone(two_attendees: list[str], find: Find) -> None:
    page = find(attendees=f"Ann Albers <{ANN}>; {BOB}", duration=60, **WEEK)

    assert rows(page) == [["Mon 7 Jan, between 10:00 and 12:00", "Both can come"]]
    assert re.findall(r"<option value=.2030.*?>(.*?)<", page.text) == ["10:00", "10:15", "10:30", "10:45", "11:00"]
    assert "1 hour · Mon 7 Jan – Sun 13 Jan 2030 · Europe/Berlin" in page_text(page)


def test_times_near_a_dst_change_include_their_offset(store_user: StoreUser, availability: Service, find: Find) -> None:
    store_user("ann", "sunday 00-06", timezone="Europe/Berlin")
    night = {"start": "2030-10-27", "last_day": "2030-10-27", "timezone": "Europe/Berlin"}
    page = find(attendees=ANN, duration=60, align=60, prefer="first", limit=8, **night)

    assert [when for when, *_ in rows(page)] == ["Sun 27 Oct, between 00:00 (UTC+02:00) and 06:00 (UTC+01:00)"]
    assert re.findall(r"<option value=.2030-10.*?>(.*?)<", page.text) == [
        "00:00 (UTC+02:00)",
        "01:00 (UTC+02:00)",
        "02:00 (UTC+02:00)",
        "02:00 (UTC+01:00)",
        "03:00 (UTC+01:00)",
        "04:00 (UTC+01:00)",
        "05:00 (UTC+01:00)",
    ]


def test_the_form_redirects_to_a_url_with_the_parameters_of_the_api(two_attendees: list[str]) -> None:
    sent = {"attendees": f"{BOB}, {ANN}\n{BOB}", "min_attendees": "", "optional_attendees": "", "duration": "30"}
    response = Client().get("/find", sent | WEEK)

    assert response.status_code == 302
    assert response["Location"] == (
        f"/find?attendees={ANN}&attendees={BOB}&start=2030-01-07&end=2030-01-14&timezone=Europe/Berlin"
        "&duration=30&prefer=best&align=15&limit=5"
    )
    page = Client().get(response["Location"])
    api_result = Client().get(response["Location"].replace("/find", "/suggestions") + "&stretches=true").json()
    assert len(rows(page)) == len(api_result["suggestions"]) == 1
    assert f">\n{ANN}\n{BOB}</textarea>" in page.text
    assert 'value="2030-01-13"' in page.text


def test_buffer_in_the_url_is_applied(two_attendees: list[str], users: Service, find: Find) -> None:
    call = {"kind": "busy", "intervals": [{"start": "2030-01-07T08:00:00Z", "end": "2030-01-07T09:00:00Z"}]}
    assert requests.put(f"{users.url}/users/{ANN}/calendars/calls", json=call, timeout=30).status_code == 201

    page = find(attendees=two_attendees, duration=60, buffer=30, **WEEK)

    assert rows(page) == [["Mon 7 Jan, between 10:30 and 12:00", "Both can come"]]
    assert "buffer=30" in query_string_of(page)


@pytest.mark.parametrize(
    ("align", "starts"),
    [(None, ["11:00"]), ("", ["10:50"]), ("10", ["10:50"]), ("15", ["11:00"]), ("60", ["11:00"])],
)
def test_meetings_start_at_quarters_of_an_hour_by_default(
    two_attendees: list[str], align: str | None, starts: list[str]
) -> None:
    window = {"start": "2030-01-07T10:50:00+01:00", "end": "2030-01-14", "timezone": "Europe/Berlin"}
    page = Client().get("/find", {"attendees": two_attendees, **window} | ({} if align is None else {"align": align}))

    assert [row[0][11:16] for row in rows(page)] == starts
    chosen = "15" if align is None else align
    assert re.findall(r'<option value="(\d*)" selected>', page.text.partition('name="align"')[2])[0] == chosen
    (link,) = links(page, "Add to my calendar")
    assert f"T{starts[0].replace(':', '')}00" in Client().get(link).text


def test_the_url_keeps_the_choice_of_any_minute(two_attendees: list[str], find: Find) -> None:
    page = find(attendees=two_attendees, align="", **WEEK)

    assert query_string_of(page).endswith("&align=")
    assert Client().get(f"/find?{query_string_of(page)}").text == page.text


def test_the_longest_meeting_begins_at_an_aligned_start(two_attendees: list[str], find: Find) -> None:
    page = find(attendees=two_attendees, align=60, duration=120, **WEEK | {"timezone": "Asia/Kathmandu"})

    assert "counted from a start on a multiple of 60 minutes, the longest common time, 105 minutes, is" in page_text(
        page
    )
    (link,) = links(page, "For 105 minutes: Mon 7 Jan, 15:00")
    assert [row[0] for row in rows(Client().get(f"/find{link}"))] == ["Mon 7 Jan, 15:00 to 16:45"]


def test_meetings_with_the_most_attendees_come_first(
    two_attendees: list[str], store_user: StoreUser, find: Find
) -> None:
    cyd = store_user("cyd", "monday 10-13")

    page = find(
        attendees=" ".join(two_attendees), optional_attendees=cyd, min_attendees=1, **WEEK | {"timezone": "UTC"}
    )

    actual = rows(page)
    assert actual[0] == ["Mon 7 Jan, 10:00 to 11:00", "All 3 can come"]
    assert actual[1:3] == [
        ["Mon 7 Jan, 09:00 to 10:00", "2 of 3 can come. Missing: Cyd (optional)"],
        ["Mon 7 Jan, 11:00 to 12:00", "2 of 3 can come. Missing: Bob"],
    ]
    assert "1 hour, with at least 1 of them, optional: Cyd" in page_text(page)


def test_each_suggestion_has_a_calendar_file_of_its_own(two_attendees: list[str], find: Find) -> None:
    page = find(attendees=",".join(two_attendees), min_attendees=1, **WEEK)

    calendars = links(page, "Add to my calendar")
    assert len(calendars) == 3
    for row, link in zip(rows(page), calendars, strict=True):
        response = Client().get(link)
        assert response["Content-Type"] == "text/calendar; charset=utf-8"
        (event,) = ical_parsers.parse_calendar(response.text).vevent_list
        start = event.dtstart.value.astimezone(ZoneInfo(WEEK["timezone"]))
        assert re.match(f"{start:%a} 7 Jan, (between )?{start:%H:%M} ", row[0])
        assert event.dtend.value - event.dtstart.value == timedelta(hours=1)


@pytest.mark.time_machine("2030-01-07T09:20Z")
def test_the_last_day_is_searched_to_its_end(
    store_user: StoreUser, users: Service, availability: Service, find: Find
) -> None:
    ann = store_user("ann", "monday 14-15", timezone="Europe/Berlin")
    requests.put(f"{users.url}/users/{ann}/overrides/2030-01-07", json={"intervals": []}, timeout=30).raise_for_status()

    page = find(attendees=ann, timezone="Europe/Berlin", last_day="")

    assert "Mon 7 Jan – Mon 14 Jan 2030" in page_text(page)
    assert rows(page) == [["Mon 14 Jan, 14:00 to 15:00", "Free"]]
    assert "end=" not in query_string_of(page)  # the link stays up to date


def test_a_meeting_past_the_default_window_has_a_calendar_file(
    store_user: StoreUser, availability: Service, find: Find
) -> None:
    with time_machine.travel(datetime(2030, 1, 7, 9, 20, tzinfo=UTC), tick=False):
        ann = store_user("ann", "monday 23-24", "tuesday 00-02")
        page = find(attendees=ann, prefer="last", step=30, timezone="UTC", last_day="")

        assert rows(page)[0][0] == "Mon 14 Jan, between 23:00 and Tue 15 Jan, 00:30"
        link = links(page, "Add to my calendar")[0]
        assert "DTSTART:20300114T230000Z" in Client().get(link).text


def test_the_calendar_file_is_empty_if_the_time_is_no_longer_free(
    two_attendees: list[str], users: Service, find: Find
) -> None:
    link = links(find(attendees=ANN, **WEEK), "Add to my calendar")[0]
    requests.put(f"{users.url}/users/{ANN}/availability", json={"intervals": []}, timeout=30).raise_for_status()

    assert "BEGIN:VEVENT" not in Client().get(link).text


def test_unknown_attendees_get_a_link_that_leads_back_to_the_query(
    two_attendees: list[str], find: Find, settings: Settings
) -> None:
    settings.PUBLIC_URLS = PUBLIC
    odd = "o'neill+x@example.org"

    page = find(404, attendees=f"{ANN}, nobody@example.org, {odd}", **WEEK)

    assert "These people haven’t joined yet:" in page_text(page)
    assert f"nobody@example.org {odd}" in page_text(page)
    invitation = urlsplit(unescape(re.findall(r'<input readonly value="([^"]+)"', page.text)[0]))
    assert f"{invitation.scheme}://{invitation.netloc}{invitation.path}" == "https://users.example.org/week"
    assert dict(parse_qsl(invitation.query)) == {
        "next": f"http://testserver/find?{query_string_of(page)}".replace("'", "%27").replace("+", "%2B")
    }
    assert "autofocus" in page.text
    assert f"{ANN}\n" in page.text


def test_page_offers_to_search_without_unknown_and_unavailable_attendees(
    store_user: StoreUser, availability: Service, find: Find
) -> None:
    four = [store_user(name, "monday 09-12", "tuesday 09-12") for name in ("ann", "bob", "cyd", "dee")]
    fay, syd = store_user("fay"), email("syd")

    page = find(attendees=[*four, fay, syd], **WEEK)

    assert "syd@example.org hasn’t joined yet. This answer is about the others." in page_text(page)
    assert "No common time: 5 people" in page_text(page)
    (without_syd,) = links(page, "Search without them")
    assert "hasn’t joined" not in page_text(Client().get(f"/find{without_syd}"))
    (without_fay,) = links(page, "Without Fay: Mon 7 Jan, 10:00")
    actual = Client().get(f"/find{without_fay}")
    assert rows(actual)[:2] == [
        ["Mon 7 Jan, between 10:00 and 13:00", "4 of 5 can come. Missing: Fay (optional)"],
        ["Tue 8 Jan, between 10:00 and 13:00", "4 of 5 can come. Missing: Fay (optional)"],
    ]
    assert "BEGIN:VEVENT" in Client().get(links(actual, "Add to my calendar")[0]).text


@pytest.mark.parametrize(
    ("language", "when"),
    [
        ("de-DE,de;q=0.9,en-US;q=0.5", "Mo., 7. Jan., zwischen 13:00 und 15:00"),
        ("en-US,en", "Mon, Jan 7, between 1:00 PM and 3:00 PM"),
        ("en-AU", "Mon 7 Jan, between 1:00 PM and 3:00 PM"),
    ],
)
def test_times_follow_the_language_of_the_visitor(two_attendees: list[str], language: str, when: str) -> None:
    query = {"attendees": two_attendees, "start": "2030-01-07", "end": "2030-01-08", "timezone": "Etc/GMT-4"}

    page = Client().get("/find", query, headers={"Accept-Language": language})

    assert rows(page)[0][0] == when


def test_link_previews_have_no_names(two_attendees: list[str], find: Find) -> None:
    page = find(attendees=two_attendees, **WEEK)

    displayed = dict(re.findall(r'<meta property="og:(\w+)" content="(.*?)">', page.text))
    assert displayed["title"] == "Find a time that suits everyone"
    assert displayed["image"].startswith("http://testserver/static/")
    assert "Ann" in page.text
    assert not {"Ann", "Bob", "example.org"} & set(re.split(r"[^\w.]", " ".join(displayed.values())))


def test_only_some_of_many_unknown_attendees_are_listed(two_attendees: list[str], find: Find) -> None:
    page = find(404, attendees=" ".join(emails(500)), **WEEK)

    assert "and 480 more" in page_text(page)


def test_links_to_other_pages_carry_the_query(two_attendees: list[str], find: Find, settings: Settings) -> None:
    settings.PUBLIC_URLS = PUBLIC

    page = find(attendees=" ".join(two_attendees), **WEEK)

    (link,) = links(page, "Heat map")
    assert link == f"https://map.example.org/heatmap?{query_string_of(page)}"
    assert links(page, "My week") == ["https://users.example.org/week"]


def test_pages_without_a_public_url_are_not_linked(two_attendees: list[str], find: Find) -> None:
    page = find(attendees=" ".join(two_attendees), **WEEK)

    assert not links(page, "Heat map") + links(page, "My week")


def test_the_page_lists_blockers_with_their_reasons(
    two_attendees: list[str], store_user: StoreUser, find: Find, settings: Settings
) -> None:
    settings.PUBLIC_URLS = PUBLIC
    cyd = store_user("cyd")

    page = find(attendees=[*two_attendees, cyd], **WEEK)

    assert "No common time: Ann, Bob and Cyd" in page_text(page)
    assert "Cyd: usually not free then" in page_text(page)
    assert not links(page, "Add to my calendar")


def test_a_shorter_meeting_is_offered(two_attendees: list[str], find: Find) -> None:
    page = find(attendees=two_attendees, duration=180, **WEEK)

    assert "the longest common time, 120 minutes, is too short" in page_text(page)
    (link,) = links(page, "For 120 minutes: Mon 7 Jan, 10:00")
    assert [row[0] for row in rows(Client().get(f"/find{link}"))] == ["Mon 7 Jan, 10:00 to 12:00"]


def test_random_suggestions_stay_the_same_at_their_url(
    store_user: StoreUser, availability: Service, find: Find
) -> None:
    page = find(attendees=store_user("ann", *ALWAYS), prefer="random", **WEEK)

    again = Client().get(f"/find?{query_string_of(page)}")
    assert rows(again) == rows(page)
    assert "&seed=" in query_string_of(page)
    assert 'name="seed"' not in page.text


def test_past_hours_of_today_are_omitted(store_user: StoreUser, availability: Service, find: Find) -> None:
    now = get_local_noon()
    ann = store_user("ann", f"{now:%A} 09-11".lower(), f"{now:%A} 15-16".lower(), timezone=str(now.tzinfo))
    today = {"attendees": ann, "start": now.date(), "timezone": now.tzinfo, "duration": 60}

    assert [row[0] for row in rows(find(**today, last_day=now.date()))] == [f"{now:%a %-d %b}, 15:00 to 16:00"]
    over = find(**today, end=now.replace(hour=11).isoformat())
    assert f"1 hour · {now.tzinfo} Nothing found: no time is left in this period." in page_text(over)


def test_search_of_past_days_says_that_no_time_is_left(two_attendees: list[str], find: Find) -> None:
    page = find(attendees=two_attendees, **WEEK | {"start": "2026-11-23", "last_day": "2026-11-29"})

    assert "Nothing found: no time is left in this period." in page_text(page)
    assert links(page, "Book") == links(page, "Add to my calendar") == []


def test_errors_are_shown_at_their_fields_and_input_is_kept() -> None:
    typed = {
        "attendees": f"{ANN}, bobexample.org",
        "other_duration": "1441",
        "last_day": "2030-01-13",
        "step": "7",
        "align": "7",
    }
    page = Client().get("/find", typed)

    assert page.status_code == 400
    assert "“bobexample.org” is not an email address." in page_text(page)
    assert "Ensure this value is less than or equal to 1440." in page_text(page)
    assert "One of 5, 10, 15, 20, 30, 45, 60." in page_text(page)
    assert "One of 5, 10, 15, 30, 60." in page_text(page)
    assert f"{ANN}, bobexample.org</textarea>" in page.text
    assert 'value="1441"' in page.text
    assert page.text.count("autofocus") == 1


@pytest.mark.parametrize("days", [{}, {"start": "2030-01-07", "end": "2030-01-14"}])
def test_a_query_without_a_time_zone_is_marked_for_the_script(two_attendees: list[str], days: dict[str, str]) -> None:
    page = Client().get("/find", {"attendees": two_attendees, **days})

    assert page.status_code == 200
    assert "data-own-zone" in read_markup(page)
    assert "data-asked" in read_markup(page)
    assert "· UTC" in page_text(page)


def test_the_query_is_kept_while_availability_service_is_down(find: Find, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clients.availability_client, "base_url", f"http://{HOST}:{free_port()}")

    page = find(503, attendees=f"{ANN}, {BOB}", duration=45, **WEEK)

    assert page["Retry-After"]
    assert "We can’t look up who’s free at the moment." in page_text(page)
    assert f"{ANN}\n{BOB}</textarea>" in page.text
    assert 'value="45"' in page.text
    assert links(page, "Try again") == [f"?{query_string_of(page)}"]


def test_long_lists_are_bounded(store_user: StoreUser, availability: Service, find: Find) -> None:
    crowd = [store_user(f"p{number:02}", *(ALWAYS if number < 2 else [])) for number in range(60)]

    page = find(attendees=crowd, min_attendees=1, **WEEK)

    assert "Find a time 60 people" in page_text(page)
    assert rows(page)[0][1].startswith("2 of 60 can come. Missing: ")
    assert rows(page)[0][1].endswith("P11 and 48 more")
    assert not links(page, "Add to my calendar")


def test_input_is_escaped(find: Find) -> None:
    page = find(400, attendees="<script>alert(1)</script>@\"'", timezone="<b>")

    assert "<script>alert" not in page.text
    assert "<b>" not in page.text


def test_the_page_loads_only_own_files() -> None:
    assert all(address.startswith("/static/") for address in find_loaded_urls(Client().get("/find").text))


@pytest.mark.parametrize(("other", "checked"), [("", "30"), ("50", "50")])
def test_a_typed_length_replaces_the_chosen_one(two_attendees: list[str], find: Find, other: str, checked: str) -> None:
    page = find(attendees=two_attendees, duration=30, other_duration=other, **WEEK)

    assert re.findall(r'name="duration" value="(\d+)"[^>]* checked', page.text) == [checked]
    assert f"{checked} minutes · Mon 7 Jan" in page_text(page)


def test_one_attendee_only_fills_in_the_form(two_attendees: list[str]) -> None:
    page = Client().get("/find", {"attendees": ANN})

    assert not rows(page)
    assert f"{ANN}\n</textarea>" in page.text
    assert rows(page) == []


def test_the_form_starts_with_the_email_in_the_cookie() -> None:
    browser = Client()
    browser.cookies["w2meet_email"] = "ann%40example.org"

    assert f"{ANN}\n</textarea>" in browser.get("/find").text


def test_a_suggestion_can_be_booked_for_those_who_can_come(
    two_attendees: list[str], find: Find, settings: Settings
) -> None:
    assert not links(find(attendees=two_attendees, **WEEK), "Book"), "the address of that page is unknown"
    settings.PUBLIC_URLS = PUBLIC

    together, alone = links(find(attendees=two_attendees, min_attendees=1, **WEEK), "Book")[:2]

    assert together.startswith("https://users.example.org/event/book?")
    params = parse_qs(urlsplit(together).query)
    assert "min_attendees=1" in params.pop("search")[0]
    assert params == {
        "attendees": two_attendees,
        "start": ["2030-01-07T10:00:00+01:00"],
        "end": ["2030-01-07T11:00:00+01:00"],
        "timezone": ["Europe/Berlin"],
        "buffer": ["0"],
    }
    assert parse_qs(urlsplit(alone).query)["attendees"] == [BOB]


@pytest.mark.parametrize("extra", [{}, {"repeat": "weekly"}])
def test_title_in_a_link_names_the_calendar_file(two_attendees: list[str], find: Find, extra: dict[str, str]) -> None:
    page = find(attendees=two_attendees, title="Lunch & more", **WEEK, **extra)

    assert parse_qs(urlsplit(links(page, "Add to my calendar")[0]).query)["title"] == ["Lunch & more"]


def test_result_uses_the_language_of_the_browser(store_user: StoreUser, availability: Service) -> None:
    query = {"attendees": [store_user("ann", "monday 09-12"), store_user("bob", "monday 11-12")], **WEEK}

    single, weekly = (
        page_text(Client().get("/find", query | extra, headers={"Accept-Language": "de"}, follow=True))
        for extra in ({}, {"repeat": "weekly"})
    )

    assert "Ann und Bob" in single
    assert "Mo., 7. Jan., 12:00 bis 13:00 Beide können" in single
    assert "Jeden Montag, 12:00 bis 13:00" in weekly


def test_names_are_in_alphabetical_order(
    store_user: StoreUser, users: Service, availability: Service, find: Find
) -> None:
    """The order depends neither on the emails, nor on accents or case."""
    group = [store_user(name, "monday 09-12") for name in ("a", "b", "c", "d")]
    for item, name in zip(group, ("Zoe", "Élodie", "anna", "Ben"), strict=True):
        assert requests.patch(f"{users.url}/users/{item}", json={"name": name}, timeout=30).status_code == 200
    optional = [store_user(name, "tuesday 09-12") for name in ("e", "f")]
    assert requests.patch(f"{users.url}/users/{optional[0]}", json={"name": "Yves"}, timeout=30).status_code == 200

    page = page_text(find(attendees=group, optional_attendees=optional, duration=60, **WEEK))

    assert "anna, Ben, Élodie and Zoe" in page
    assert "optional: F and Yves" in page
    assert "4 of 6 can come. Missing: F (optional), Yves (optional)" in page
