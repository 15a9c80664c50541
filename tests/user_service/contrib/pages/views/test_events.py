"""The pages of events, without JavaScript."""

import re
from datetime import UTC, datetime, time, timedelta
from typing import Any
from urllib.parse import quote
from zoneinfo import ZoneInfo

import pytest
from django.test import Client
from time_machine import TimeMachineFixture

from common.contrib.pages.cookies import TIMEZONE_COOKIE
from tests.support.pages.event_pages import DAY, confirm, create, save
from tests.support.pages.parsing import find_loaded_urls, read_form
from user_service.contrib.pages.cookies import KEY_COOKIE


@pytest.mark.quick
def test_event_needs_only_a_day(organizer: Client) -> None:
    path = create(organizer)

    page = organizer.get(path).content.decode()

    assert "<bdi>Meeting</bdi></h1>" in page
    assert f'value="http://testserver{path}"' in page
    assert f'aria-label="{DAY:%A %-d %b} 09:00"' in page
    assert page.count('name="free"') == 8
    assert 'name="robots" content="noindex"' in page


def test_place_is_text_and_only_web_addresses_become_links(organizer: Client) -> None:
    path = create(organizer, place="<b>Room 5</b> or https://meet.example/7?a=1&b=2 or javascript:alert(1)")

    page = organizer.get(path).content.decode()

    link = "https://meet.example/7?a=1&amp;b=2"
    shown = f'&lt;b&gt;Room 5&lt;/b&gt; or <a href="{link}" rel="nofollow">{link[8:]}</a> or javascript:alert(1)'
    assert f"<bdi>{shown}</bdi></p>" in page


def test_event_without_a_day_is_rejected_and_input_is_kept(organizer: Client) -> None:
    form = read_form(organizer.get("/event/new"))

    rejected = organizer.post("/event/new", form | {"kind": "dates", "title": "Lunch"})

    assert rejected.status_code == 400
    assert "Choose at least one day." in rejected.content.decode()
    assert 'value="Lunch"' in rejected.content.decode()


@pytest.mark.parametrize(
    ("times", "message"),
    [
        ({"start": "18:00", "end": "19:00", "duration": "90"}, "longer than the hours you ask about"),
        ({"start": "18:00", "end": "18:00"}, "must differ"),
        ({"start": "", "end": "19:00"}, "Choose a time."),
        ({"dates": [str(DAY + timedelta(days=number)) for number in range(61)]}, "Choose at most 60 days."),
    ],
)
def test_event_with_invalid_times_is_rejected(organizer: Client, times: dict[str, Any], message: str) -> None:
    form = read_form(organizer.get("/event/new")) | {"kind": "dates", "dates": [str(DAY)]}

    rejected = organizer.post("/event/new", form | times)

    assert rejected.status_code == 400
    assert message in rejected.content.decode()


def test_event_can_be_later_than_the_calendar_shows(organizer: Client, api_request: Any) -> None:
    days = ["2061-01-03", "2061-01-04"]

    path = create(organizer, dates=days)

    assert api_request("GET", path.replace("event/", "events/")).json()["dates"] == days


@pytest.mark.parametrize("day", ["2061-02-30", "9999-12-31", "1999-01-01", "soon", "2061-W01-1"])
def test_event_needs_dates_that_exist(organizer: Client, day: str) -> None:
    form = read_form(organizer.get("/event/new")) | {"kind": "dates", "dates": [day]}

    rejected = organizer.post("/event/new", form)

    assert rejected.status_code == 400
    assert "Choose another one" in rejected.content.decode()


def test_thousands_of_dates_are_rejected_without_rendering_their_weeks(organizer: Client) -> None:
    days = [str(DAY + timedelta(weeks=number)) for number in range(2_500)]
    form = read_form(organizer.get("/event/new")) | {"kind": "dates", "dates": days}

    rejected = organizer.post("/event/new", form)
    filled_in = organizer.get("/event/new", {"month": "", "dates": days})

    assert rejected.status_code == 400
    assert "Choose at most 60 days." in rejected.content.decode()
    assert [page.content.count(b'name="dates"') < 1_500 for page in (rejected, filled_in)] == [True, True]


def test_event_can_last_all_day(organizer: Client, api_request: Any) -> None:
    path = create(organizer, all_day="on", start="", end="", timezone="UTC")  # each day has 24 hours there

    event = api_request("GET", path.replace("event", "events")).json()

    assert (event["start"], event["end"]) == ("00:00", "24:00")
    assert organizer.get(path).content.decode().count('name="free"') == 24


def test_update_drops_past_dates_that_are_too_far_from_the_new_ones(
    organizer: Client, api_request: Any, time_machine: TimeMachineFixture
) -> None:
    first, second, new = (str(DAY + timedelta(days=days)) for days in (0, 1, 92))
    path = create(organizer, dates=[first, second])
    time_machine.move_to(datetime.combine(DAY + timedelta(days=10), time(12), UTC))

    organizer.post(f"{path}/change", read_form(organizer.get(f"{path}/change")) | {"dates": [new]})

    assert api_request("GET", path.replace("event", "events")).json()["dates"] == [second, new]


def test_update_keeps_past_dates(organizer: Client, api_request: Any, time_machine: TimeMachineFixture) -> None:
    path = create(organizer, dates=[str(DAY), str(DAY + timedelta(days=3))])
    time_machine.move_to(datetime.combine(DAY + timedelta(days=1), time(12), UTC))

    form = read_form(organizer.get(f"{path}/change"))
    changes = {"kind": "dates", "dates": [str(DAY + timedelta(days=4))], "title": "Late lunch"}
    changed = organizer.post(f"{path}/change", form | changes)

    assert changed.status_code == 302
    event = api_request("GET", path.replace("event", "events")).json()
    assert (event["title"], event["dates"]) == ("Late lunch", [str(DAY), str(DAY + timedelta(days=4))])

    time_machine.shift(timedelta(days=30))  # after the last date
    form = read_form(organizer.get(f"{path}/change"))
    assert organizer.post(f"{path}/change", form | {"title": "Dinner"}).status_code == 302
    form = read_form(organizer.get(f"{path}/change"))
    rejected = organizer.post(f"{path}/change", form | {"start": "12:00", "dates": [], "kind": "weekdays"})
    assert "Choose at least one day." in rejected.text


def test_past_event_shows_a_notice(organizer: Client, guest: Client, time_machine: TimeMachineFixture) -> None:
    path = create(organizer)
    time_machine.move_to(datetime.combine(DAY + timedelta(days=1), time(12), UTC))

    page = guest.get(path).content.decode()

    assert "This poll is over." in page
    assert 'name="free"' not in page


def test_past_hours_are_not_offered(organizer: Client, time_machine: TimeMachineFixture) -> None:
    path = create(organizer)
    time_machine.move_to(datetime.combine(DAY, time(13, 30), ZoneInfo("Europe/Berlin")))

    page = organizer.get(path).content.decode()

    assert re.findall(r'name="free" value="\S+\.(\d\d)"', page) == ["13", "14", "15", "16"]


def test_calendar_download_is_named_after_the_event(organizer: Client, guest: Client) -> None:
    path = create(organizer, title="Lunch/Dinner")
    assert guest.get(f"{path}/calendar").status_code == 409
    confirm(organizer, f"{path}/slot", begin=f"{DAY}T18:00", timezone="Europe/Berlin")

    file = guest.get(f"{path}/calendar")

    assert file["Content-Disposition"] == 'attachment; filename="Lunch-Dinner.ics"'
    assert b"SUMMARY:Lunch/Dinner" in file.content
    assert b"X-WR-CALNAME" not in file.content


def test_event_can_have_weekdays_instead_of_dates(organizer: Client, api_request: Any) -> None:
    path = create(organizer, kind="weekdays", weekdays=["monday", "friday"], start="20:00", end="00:00")

    event = api_request("GET", path.replace("event", "events")).json()

    assert (event["weekdays"], event["end"]) == (["monday", "friday"], "24:00")
    assert 'aria-label="Friday 23:00"' in organizer.get(path).content.decode()


def test_returning_guest_sees_their_answer(organizer: Client, guest: Client) -> None:
    path = create(organizer)

    saved = save(guest, path, "Ben", f"{DAY}.09", f"{DAY}.10/3", f"{DAY}.11/0/12")

    assert (saved.status_code, saved["Location"]) == (302, path)
    assert "Saved." in guest.get(path).content.decode()
    assert "Saved." not in guest.get(path).content.decode()
    form = read_form(guest.get(path))
    assert (form["name"], form["free"]) == (["Ben"], [f"{DAY}.09", f"{DAY}.10/3", f"{DAY}.11/0/12"])
    assert read_form(organizer.get(path))["name"] == [""]


def test_answer_can_be_submitted_twice(organizer: Client, guest: Client) -> None:
    path = create(organizer)
    form = read_form(guest.get(path)) | {"name": "Ben"}

    assert [guest.post(path, form).status_code for _ in range(2)] == [302, 302]


@pytest.mark.quick
def test_taken_name_is_rejected_and_input_is_kept(organizer: Client, guest: Client) -> None:
    path = create(organizer)
    save(organizer, path, "Fritz", f"{DAY}.09")

    rejected = save(guest, path, "fritz", f"{DAY}.10")

    assert rejected.status_code == 403
    assert "Fritz has answered already." in rejected.content.decode()
    assert read_form(rejected)["free"] == [f"{DAY}.10"]
    assert read_form(organizer.get(path))["free"] == [f"{DAY}.09"]


def test_name_can_be_corrected(organizer: Client, guest: Client, api_request: Any) -> None:
    path = create(organizer)
    save(guest, path, "Bne", f"{DAY}.09")

    confirmation = save(guest, path, "Ben", f"{DAY}.09")

    assert confirmation.status_code == 409
    assert "Is Bne now called Ben?" in confirmation.content.decode()
    assert guest.post(path, read_form(confirmation) | {"sure": "renamed"}).status_code == 302
    assert [person["name"] for person in api_request("GET", path.replace("event", "events")).json()["people"]] == [
        "Ben"
    ]


@pytest.mark.quick
def test_personal_link_opens_the_answer_in_another_browser(organizer: Client, guest: Client) -> None:
    path = create(organizer)
    save(guest, path, "Ben", f"{DAY}.09")
    link = re.search(r'value="([^"]+#\w{24})"', guest.get(path).content.decode())
    other = Client(enforce_csrf_checks=True)

    opened = other.post(
        f"{path}/key",
        read_form(other.get(path)) | {"key": f"https://mail.example.org/?url={quote(link[1], safe='')}&data=1"},
    )

    assert opened.status_code == 302
    assert read_form(other.get(path))["free"] == [f"{DAY}.09"]
    rejected = other.post(f"{path}/key", read_form(other.get(path)) | {"key": "0" * 24})
    assert rejected.status_code == 400
    assert ">This personal link no longer works." in rejected.content.decode()
    rejected = other.post(f"{path}/key", read_form(other.get(path)) | {"key": f"Lunch?\nhttp://testserver{path}"})
    assert ">This is the link for everyone. You find your personal link on the device" in rejected.text


@pytest.mark.quick
@pytest.mark.quick
def test_organizer_without_a_login_cannot_add_a_namesake(organizer: Client) -> None:
    url = f"{create(organizer)}?person="
    assert save(organizer, url, "Dora", f"{DAY}.09").status_code == 302

    rejected = save(organizer, url, "Dora", f"{DAY}.10")

    assert rejected.status_code == 403
    assert read_form(organizer.get(f"{url}Dora"))["free"] == [f"{DAY}.09"]


def test_organizer_can_edit_an_answer_renew_a_link_and_remove_a_guest(organizer: Client, guest: Client) -> None:
    path = create(organizer)
    save(guest, path, "Ben", f"{DAY}.09")

    assert save(organizer, f"{path}?person=Ben", "Ben", f"{DAY}.10").status_code == 302
    assert read_form(guest.get(path))["free"] == [f"{DAY}.10"]
    renewed = confirm(organizer, f"{path}/people", renew="Ben")
    assert re.search(r'value="[^"]+#\w{24}"', renewed.content.decode())
    assert read_form(guest.get(path))["name"] == [""]
    assert confirm(organizer, f"{path}/people", remove="Ben").status_code == 302
    assert "have answered" not in organizer.get(path).content.decode()


def test_invalid_time_is_rejected(organizer: Client) -> None:
    path = create(organizer)
    save(organizer, path, "Ann", f"{DAY}.09")
    for begin, message in [
        ("", "Choose a day and a time."),
        ("2206-01-01T12:00", "Choose a day and a time."),
    ]:
        rejected = organizer.post(f"{path}/slot", read_form(organizer.get(path)) | {"begin": begin, "timezone": "UTC"})
        assert f">{message}<" in organizer.get(rejected["Location"]).text
    assert organizer.get(f"{path}/slot")["Location"] == path  # the target of a form, opened directly


def test_past_time_is_an_error_at_its_field(organizer: Client) -> None:
    path = create(organizer)
    save(organizer, path, "Ann", f"{DAY}.09")
    typed = read_form(organizer.get(path)) | {"begin": "2020-01-01T12:00", "timezone": "UTC"}

    page = organizer.post(f"{path}/slot", typed, follow=True)

    field = page.text.partition('<details id="another"')[2].partition("</details>")[0]
    assert "This time has passed." in field
    assert 'value="2020-01-01T' in field
    assert "This time has passed." not in organizer.get(path).text


@pytest.mark.quick
def test_guest_cannot_use_the_actions_of_the_organizer(organizer: Client, guest: Client) -> None:
    path = create(organizer)
    save(organizer, path, "Ann", f"{DAY}.09")
    token = read_form(guest.get(path))

    for action, fields in [("people", {"remove": "Ann"}), ("people", {"renew": "Ann"}), ("slot", {"drop": "1"})]:
        assert guest.post(f"{path}/{action}", token | fields).status_code == 403
    assert "Remove" not in guest.get(path).content.decode()
    assert "Ann" in guest.get(path).content.decode()


def test_organizer_schedules_and_reschedules(organizer: Client, guest: Client, api_request: Any) -> None:
    path = create(organizer)
    save(organizer, path, "Ann", f"{DAY}.09")

    scheduled = confirm(organizer, f"{path}/slot", begin=f"{DAY}T12:30", timezone="Europe/Berlin")

    assert scheduled.status_code == 302
    page = guest.get(path).content.decode()
    assert f"{DAY:%a %-d %b}, 12:30 to 13:30" in page
    assert 'name="free"' not in page
    assert api_request("GET", path.replace("event", "events")).json()["slot"]["start"].startswith(f"{DAY}T12:30:00+")
    assert confirm(organizer, f"{path}/slot", drop="1").status_code == 302
    assert read_form(guest.get(path))["name"] == [""]


def test_times_are_converted_to_the_time_zone_of_the_visitor(organizer: Client, guest: Client) -> None:
    path = create(organizer, timezone="UTC", start="12:00", end="14:00")
    guest.cookies[TIMEZONE_COOKIE] = "Asia/Kathmandu"

    page = guest.get(path).content.decode()

    assert "<b>Asia/Kathmandu</b> time" in page
    assert re.findall(r'value="(\S+\.\d\d)"(?: data-quarters="(\d+)")?', page) == [
        (f"{DAY}.17", "1"), (f"{DAY}.18", ""), (f"{DAY}.19", "14"),
    ]  # fmt: skip
    save(guest, path, "Ben", f"{DAY}.18")
    assert "<b>UTC</b> time" in guest.get(f"{path}?clock=event").content.decode()
    assert read_form(guest.get(f"{path}?clock=event"))["free"] == [f"{DAY}.12/7", f"{DAY}.13/8"]


@pytest.mark.quick
def test_user_can_answer_with_their_weekly_availability(organizer: Client, ann: Any, api_request: Any) -> None:
    path = create(organizer, dates=[str(DAY + timedelta(days=after)) for after in range(7)])
    organizer.cookies["w2meet_email"] = ann["email"]
    assert f'<button class="quiet" name="week" value="{ann["email"]}">' in organizer.get(path).content.decode()

    assert save(organizer, path, "", week=ann["email"]).status_code == 302

    def answers_with_weekly_availability() -> bool:
        return bool(api_request("GET", path.replace("event", "events")).json()["people"][0]["is_user"])

    assert "Your week answers for you" in organizer.get(path).content.decode()
    form = read_form(organizer.get(path))
    organizer.post(path, form)
    assert answers_with_weekly_availability()
    organizer.post(path, form | {"free": form["free"][1:]})
    assert not answers_with_weekly_availability()
    assert read_form(organizer.get(path))["free"] == form["free"][1:]


@pytest.mark.quick
def test_keys_are_hidden_from_scripts_referrers_and_other_events(organizer: Client) -> None:
    path = create(organizer)

    cookie = organizer.cookies[KEY_COOKIE]

    assert (cookie["httponly"], cookie["samesite"], cookie["path"]) == (True, "Lax", path)
    assert cookie["max-age"] >= 396 * 24 * 3600  # 30 days longer than the longest series that can be scheduled
    page = organizer.get(path)
    assert page["Referrer-Policy"] == "same-origin"
    assert page["X-Robots-Tag"] == "noindex"
    assert "private" in page["Cache-Control"]


def test_start_page_lists_the_events_that_this_browser_has_opened(organizer: Client, guest: Client) -> None:
    lunch, dinner = create(organizer, title="Lunch"), create(organizer, title="Dinner")
    for path in (dinner, lunch, dinner, lunch):
        opened = guest.get(path)

    page = guest.get("/start").content.decode()

    links = re.findall(r'<a href="(/event/\w{16})">.*?<bdi>(.+?)</bdi>', page)
    assert links == [(lunch, "Lunch"), (dinner, "Dinner")]
    cookie = opened.cookies["w2meet_events"]  # ids alone, so that 100 events fit
    assert (cookie.value, cookie["httponly"]) == (f"{lunch[-16:]}.{dinner[-16:]}", True)
    scheduled = {"begin": f"{DAY}T12:30", "timezone": "Europe/Berlin"}
    assert organizer.post(f"{dinner}/slot", read_form(organizer.get(dinner)) | scheduled).status_code == 302
    assert f'<bdi>Dinner</bdi> <span class="when">{DAY:%a %-d %b}, 12:30 to 13:30</span>' in guest.get("/start").text
    confirm(organizer, f"{dinner}/change", delete="1")
    assert dinner not in guest.get("/start").content.decode()


def test_names_and_titles_are_escaped(organizer: Client, guest: Client) -> None:
    path = create(organizer, title="<script>alert(1)</script>")
    save(guest, path, '"><img src=x>', f"{DAY}.09")

    page = organizer.get(path).content.decode()

    assert "<script>alert" not in page
    assert "<img src=x>" not in page
    assert all(address.startswith(("/", "http")) for address in find_loaded_urls(page))


def test_unknown_event_returns_a_page_with_404(guest: Client) -> None:
    page = guest.get("/event/0000000000000000")

    assert page.status_code == 404
    assert "There is no such poll or meeting." in page.content.decode()


def test_week_without_free_time_in_these_hours_is_not_offered(organizer: Client, client: Any) -> None:
    mornings = {"intervals": [{"day": f"{DAY:%A}".lower(), "start": "09:00", "end": "12:00"}]}
    client.post(
        "/users",
        {"email": "ann@example.org", "name": "Ann", "timezone": "Europe/Berlin", "availability": mornings},
        format="json",
    )
    evening, lunch = create(organizer, start="18:00", end="22:00"), create(organizer, start="11:00", end="14:00")
    ann = Client()
    ann.cookies["w2meet_email"] = "ann%40example.org"

    late, noon = (ann.get(path) for path in (evening, lunch))

    assert "Your week has no free time in these hours." in late.content.decode()
    assert "Use my week" not in late.content.decode()
    assert "Use my week" in noon.content.decode()
    assert read_form(late)["name"] == read_form(noon)["name"] == ["Ann"]


def test_event_opens_in_the_week_in_which_dst_skips_its_only_hour(
    organizer: Client, ann: Any, time_machine: TimeMachineFixture
) -> None:
    time_machine.move_to(datetime(2031, 3, 27, 12, tzinfo=UTC))
    path = create(organizer, kind="weekdays", dates=[], weekdays=["sunday"], start="02:00", end="03:00")
    organizer.get("/week", {"email": ann["email"]})  # the browser remembers Ann

    assert organizer.get(path).status_code == 200


def test_answer_is_outdated_for_days_that_were_added_or_never_shown(organizer: Client) -> None:
    """The participant has not declined these days. The form submits which days were shown; see painter.js."""
    path = create(organizer, dates=[str(DAY), str(DAY + timedelta(days=9))])
    [first, second] = read_form(organizer.get(path))["asked"]

    def fetch_outdated_flags() -> list[bool]:
        people = organizer.get(path.replace("/event/", "/events/"), headers={"Accept": "application/json"}).json()[
            "people"
        ]
        return [person["unconfirmed"] for person in people]

    guest = Client()
    form = read_form(guest.get(path)) | {"name": "Ben", "free": [f"{DAY}.09/f"]}
    assert form["asked"] == [first, second]
    guest.post(path, form | {"asked": [first]})
    assert fetch_outdated_flags() == [True]
    assert "you haven’t answered yet" in guest.get(path).text
    guest.post(path, read_form(guest.get(path)) | {"asked": [second]})
    assert fetch_outdated_flags() == [False]
    guest.post(path, read_form(guest.get(path)) | {"asked": [first]})
    assert fetch_outdated_flags() == [False]

    change = read_form(organizer.get(f"{path}/change"))
    organizer.post(f"{path}/change", change | {"dates": [*change["dates"], str(DAY + timedelta(days=1))]})
    assert fetch_outdated_flags() == [True]


def test_event_time_zone_is_offered_if_it_differs_and_the_choice_is_remembered(
    organizer: Client, guest: Client
) -> None:
    path = create(organizer, start="12:00", end="14:00")  # in Berlin
    offer = "Show Europe/Berlin time"
    guest.cookies[TIMEZONE_COOKIE] = "Europe/Vienna"
    assert offer not in guest.get(path).content.decode()
    guest.cookies[TIMEZONE_COOKIE] = "Europe/London"
    assert offer in guest.get(path).content.decode()

    assert f'value="{DAY}.12"' in guest.get(f"{path}?clock=event").content.decode()
    save(guest, path, "Ben", f"{DAY}.12")
    page = guest.get(path).content.decode()
    assert f'value="{DAY}.12"' in page
    assert "Show Europe/London time" in page
    assert offer in guest.get(f"{path}?clock=own").content.decode()
    assert f'value="{DAY}.11"' in guest.get(path).content.decode()


def test_required_checkboxes_disable_autocomplete(organizer: Client, guest: Client) -> None:
    """Firefox restores checkboxes by position, which would mark the wrong participant after a removal."""
    path = create(organizer)
    save(guest, path, "Ben", f"{DAY}.09")

    assert re.search(r'<form id="answers"[^>]* autocomplete="off">', organizer.get(path).content.decode())


@pytest.mark.parametrize(
    ("today", "first", "until"),
    [
        ("2030-01-31", "2030-02-01", "2030-04-30"),
        ("2030-08-01", "2030-08-02", "2030-11-30"),
        ("2030-09-30", "2030-10-01", "2030-12-31"),
        ("2031-11-15", "2031-11-16", "2032-02-29"),
    ],
)
def test_series_defaults_to_tomorrow_until_the_end_of_the_third_month(
    organizer: Client, time_machine: TimeMachineFixture, today: str, first: str, until: str
) -> None:
    time_machine.move_to(datetime.fromisoformat(f"{today}T12:00Z"))
    path = create(organizer, kind="weekdays", weekdays=["monday"], dates=[])
    save(organizer, path, "Ann", "monday.09")

    page = organizer.get(path).content.decode()

    assert f'name="first" value="{first}"' in page
    assert f'name="until" value="{until}"' in page


def test_date_picker_ignores_a_date_whose_week_starts_before_year_one(organizer: Client) -> None:
    query = {"month": "", "dates": "0001-01-01"}

    assert organizer.get("/event/new", query, headers={"Accept-Language": "en-US"}).status_code == 200


@pytest.mark.parametrize(
    ("fields", "zone", "has_note"),
    [
        ({"start": "20:00", "end": "02:00"}, "UTC", True),
        ({"start": "20:00", "end": "02:00", "kind": "weekdays", "weekdays": ["sunday"]}, "UTC", True),
        ({"start": "09:00", "end": "17:00"}, "Asia/Tokyo", True),
        ({"start": "20:00", "end": "02:00"}, "Asia/Tokyo", False),
        ({"start": "20:00", "end": "00:00"}, "UTC", False),
        ({"all_day": "on", "kind": "weekdays", "weekdays": ["friday", "saturday"]}, "UTC", False),
    ],
)
def test_grid_explains_hours_after_midnight(visitor: Client, fields: dict[str, Any], zone: str, has_note: bool) -> None:
    path = create(visitor, timezone="UTC", **fields)
    visitor.cookies["w2meet_zone"] = zone

    assert ("Hours after midnight are" in visitor.get(path).text) is has_note
