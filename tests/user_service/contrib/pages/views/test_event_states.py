"""The event page in each state: after the first answer, once scheduled, and when its hours have passed."""

import gzip
import re
from datetime import UTC, datetime, time, timedelta
from typing import Any
from zoneinfo import ZoneInfo

import pytest
from django.test import Client
from time_machine import TimeMachineFixture

from tests.support.pages.event_pages import DAY, confirm, create, save
from tests.support.pages.parsing import read_form
from user_service.contrib.meetings import store as event_store

BERLIN = ZoneInfo("Europe/Berlin")


def fetch_page(browser: Client, path: str) -> str:
    """Return the text of a page."""
    return str(browser.get(path).content.decode())


def get_share_links(page: str) -> list[tuple[str, str]]:
    """Return the links to copy, each with the label of its button."""
    return re.findall(r'<input readonly value="([^"]+)".*?data-copy hidden>([^<]+)<', page, re.DOTALL)


def test_organizer_sees_the_public_link_first_and_the_personal_link_with_a_warning(organizer: Client) -> None:
    path = create(organizer)
    save(organizer, path, "Ann", f"{DAY}.09")

    page = fetch_page(organizer, path)

    (everyone, copy), (personal, copy_personal) = get_share_links(page)
    assert (everyone, copy) == (f"http://testserver{path}", "Copy link")
    assert re.fullmatch(re.escape(everyone) + r"#\w{24}", personal)
    assert copy_personal == "Copy my personal link"
    texts = ("Send this link to everyone", 'id="people"', "can change the poll and all answers")
    label, people, warning = map(page.index, texts)
    assert label < page.index(f'value="{everyone}"') < people < warning < page.index(personal)


def test_guest_sees_the_public_link_first(organizer: Client, guest: Client) -> None:
    path = create(organizer)
    save(guest, path, "Ben", f"{DAY}.09")

    page = fetch_page(guest, path)

    assert [copy for _, copy in get_share_links(page)] == ["Copy link", "Copy my personal link"]
    assert "Anyone who has it can change your answer." in page


@pytest.mark.quick
def test_organizer_who_has_not_answered_sees_the_results_first(organizer: Client, guest: Client) -> None:
    def are_results_first(browser: Client) -> bool:
        page = fetch_page(browser, path)
        return '<details class="own">' in page or page.index('id="group"') < page.index('id="answer"')

    path = create(organizer)
    assert not are_results_first(organizer)

    save(guest, path, "Ben", f"{DAY}.09")

    assert [are_results_first(browser) for browser in (organizer, guest, Client())] == [True, True, False]


def test_share_text_names_the_participants(organizer: Client, guest: Client) -> None:
    path = create(organizer, title="Dinner")
    save(organizer, path, "Ann", f"{DAY}.09")
    assert 'data-tell="Dinner: when can you come?"' in fetch_page(organizer, path)

    save(guest, path, "Ben & Co", f"{DAY}.09")

    for browser in (organizer, guest):
        assert 'data-tell="Dinner: Ann and Ben &amp; Co have answered. Who is missing?"' in fetch_page(browser, path)


def test_empty_answer_shows_a_warning(organizer: Client, guest: Client) -> None:
    path = create(organizer)

    save(guest, path, "Ben")
    assert "<b>Saved: no time suits you.</b> Mark the times below if that is wrong." in fetch_page(guest, path)
    save(guest, path, "Ben", f"{DAY}.09")
    assert "<b>Saved.</b>" in fetch_page(guest, path)
    corrected = save(organizer, f"{path}?person=Ben", "Ben")
    assert "<b>Saved: no time suits Ben.</b>" in fetch_page(organizer, f"{path}{corrected['Location']}")


def test_scheduled_event_has_no_answer_form(organizer: Client, guest: Client) -> None:
    path = create(organizer, min_attendees="5")
    save(organizer, path, "Ann", f"{DAY}.09")
    save(guest, path, "Ben", f"{DAY}.09")
    poll_texts = ["5 people are needed", "Choose who must come", 'name="required"', "Who is missing?"]
    before = fetch_page(organizer, path)
    assert [text for text in poll_texts if text not in before] == []

    confirm(organizer, f"{path}/slot", begin=f"{DAY}T12:30", timezone="Europe/Berlin")

    for browser in (organizer, guest):
        page = fetch_page(browser, path)
        assert [text for text in poll_texts if text in page] == []
        assert (
            f'Scheduled: <span class="phrase">{DAY:%a %-d %b},</span> <span class="phrase">12:30 to 13:30</span>'
            in page
        )
        assert f'"og:description" content="Scheduled: {DAY:%a %-d %b}, 12:30 to 13:30 (Europe/Berlin time)"' in page


def test_past_event_has_no_answer_form(organizer: Client, guest: Client, time_machine: TimeMachineFixture) -> None:
    path = create(organizer, min_attendees="5")
    save(organizer, path, "Ann", f"{DAY}.09")
    save(guest, path, "Ben", f"{DAY}.09")
    time_machine.move_to(datetime.combine(DAY + timedelta(days=1), time(12), UTC))

    for browser in (organizer, guest):
        page = fetch_page(browser, path)
        assert "This poll is over." in page
        for text in ("people are needed", "Best times", "who must come", "for someone else", "Invite others", ">Edit<"):
            assert text not in page


def test_scheduled_event_is_over_when_the_meeting_ends(
    organizer: Client, guest: Client, time_machine: TimeMachineFixture
) -> None:
    path = create(organizer, start="09:00", end="18:00", duration="60")
    save(guest, path, "Ben", f"{DAY}.09")
    confirm(organizer, f"{path}/slot", begin=f"{DAY}T17:00", timezone="Europe/Berlin")

    time_machine.move_to(datetime.combine(DAY, time(17, 30), BERLIN))
    assert "Add to my calendar" in fetch_page(guest, path)
    assert "Tell everyone" in fetch_page(organizer, path)
    time_machine.move_to(datetime.combine(DAY, time(18, 1), BERLIN))
    for browser in (organizer, guest):
        page = fetch_page(browser, path)
        assert "This meeting is over." in page
        assert "Add to my calendar" not in page
        assert "Tell everyone" not in page


def test_event_is_over_once_no_meeting_can_begin(
    organizer: Client, time_machine: TimeMachineFixture, settings: Any
) -> None:
    """The page then does not query the other services, which would return hours that have passed."""
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"suggestion-service": "http://localhost:8003"}
    path = create(organizer, start="09:00", end="18:00", duration="60")
    save(organizer, path, "Ann", f"{DAY}.09", f"{DAY}.17")

    time_machine.move_to(datetime.combine(DAY, time(16, 58), BERLIN))
    page = fetch_page(organizer, path)
    assert "This poll is over." not in page
    assert "Best times" in page
    time_machine.move_to(datetime.combine(DAY, time(17, 1), BERLIN))
    page = fetch_page(organizer, path)
    assert "This poll is over." in page
    assert "Best times" not in page


@pytest.mark.parametrize("zone", ["Europe/Berlin", "Asia/Kathmandu"])
def test_saving_again_keeps_selected_past_hours(
    organizer: Client, guest: Client, api_request: Any, time_machine: TimeMachineFixture, zone: str
) -> None:
    path = create(organizer, dates=[str(DAY), str(DAY + timedelta(days=1))])
    save(guest, path, "Ben", f"{DAY}.09", f"{DAY}.10/3/12", f"{DAY}.15")
    key = guest.cookies["w2meet_event"].value
    person = path.replace("event", "events") + "/people/Ben"
    stored = api_request("GET", person, key=key).json()["intervals"]
    guest.cookies["w2meet_zone"] = zone
    time_machine.move_to(datetime.combine(DAY + timedelta(days=1), time(8), BERLIN))

    form = read_form(guest.get(path))
    assert guest.post(path, form | {"name": "Ben"}).status_code == 302

    saved = api_request("GET", person, key=key).json()
    assert get_answer_intervals(saved["intervals"], saved["timezone"]) == get_answer_intervals(stored, "Europe/Berlin")


def get_answer_intervals(intervals: list[dict[str, Any]], zone: str) -> list[tuple[datetime, datetime, bool]]:
    """Return the intervals of an answer in UTC."""
    return [
        (
            *(
                datetime.fromisoformat(f"{interval['date']}T{interval[side]}")
                .replace(tzinfo=ZoneInfo(zone))
                .astimezone(UTC)
                for side in ("start", "end")
            ),
            interval["if_needed"],
        )
        for interval in intervals
    ]


def test_all_hours_of_the_longest_event_can_be_saved(organizer: Client, api_request: Any) -> None:
    days = [str(DAY + timedelta(days=number)) for number in range(60)]
    path = create(organizer, dates=days, all_day="on", start="", end="")

    saved = save(organizer, path, "Ann", *(f"{day}.{hour:02}" for day in days for hour in range(24)))

    assert saved.status_code == 302


def test_marks_on_dates_prevent_a_switch_to_weekdays_but_marks_on_weekdays_do_not(organizer, guest) -> None:
    weekly = {"kind": "weekdays", "weekdays": ["monday"], "sure": "weekdays"}
    on_dates = {"kind": "dates", "dates": [str(DAY)], "sure": "dates"}

    def edit(fields):
        return organizer.post(f"{path}/change", read_form(organizer.get(f"{path}/change")) | fields).status_code

    path = create(organizer, kind="weekdays", dates=[], weekdays=["monday"])
    save(guest, path, "Ben", "monday.09")
    for fields in (on_dates, weekly, on_dates):
        assert edit(fields) == 302

    save(Client(), path, "Cleo", f"{DAY}.09")
    assert edit(weekly) == 400


def test_update_needs_confirmation_if_it_outdates_answers_or_the_schedule(organizer: Client, guest: Client) -> None:
    path = create(organizer, kind="weekdays", dates=[], weekdays=["monday"])
    save(guest, path, "Ben", "monday.09")
    change = f"{path}/change"
    form = read_form(organizer.get(change))

    confirmation = organizer.post(change, form | {"kind": "dates", "dates": [str(DAY)]})
    assert "1 person has answered about other days" in confirmation.content.decode()
    assert organizer.post(change, read_form(confirmation)).status_code == 302
    assert "you haven’t answered yet" in fetch_page(guest, path)

    confirm(organizer, f"{path}/slot", begin=f"{DAY}T12:30", timezone="Europe/Berlin")
    form = read_form(organizer.get(change))
    confirmation = organizer.post(change, form | {"duration": "90"})
    assert f"You have scheduled {DAY:%a %-d %b}, 12:30 to 13:30." in confirmation.content.decode()
    assert organizer.post(change, read_form(confirmation)).status_code == 302
    assert organizer.post(change, read_form(organizer.get(change)) | {"title": "Lunch"}).status_code == 302


@pytest.mark.quick
def test_withdrawal_from_a_scheduled_event_is_shown_to_the_organizer(organizer: Client, guest: Client) -> None:
    path = create(organizer, title="Lunch")
    save(organizer, path, "Ann", f"{DAY}.12")
    save(guest, path, "Ben", f"{DAY}.12")
    organizer.post(f"{path}/slot", read_form(organizer.get(path)) | {"begin": f"{DAY}T12:00"})
    assert ">Decline</button>" in fetch_page(guest, path)
    assert "Answers are closed. Want to come, too? Tell the organizer." in fetch_page(Client(), path)

    for browser, title in ((guest, "Decline this meeting?"), (organizer, "Remove Ben?")):
        prompt = browser.post(f"{path}/people", read_form(browser.get(path)) | {"remove": "Ben"})
        assert f"<h1>{title}</h1>" in prompt.text
        assert "<bdi>Lunch</bdi>" in prompt.text
        assert ("The organizer will see" if browser is guest else "The answer of Ben will be deleted") in prompt.text
    confirm(guest, f"{path}/people", remove="Ben")

    assert "<b>Can’t come any more:</b> Ben" in fetch_page(organizer, path)
    assert "any more" not in fetch_page(guest, path)
    assert "You declined this meeting." in fetch_page(guest, path)
    assert "Answers are closed. Want to come, too? Tell the organizer." in fetch_page(Client(), path)


def test_stale_edit_form_is_saved_only_after_it_has_shown_the_newer_values(organizer: Client, api_request: Any) -> None:
    path = create(organizer, title="Lunch")
    event = path.replace("event", "events")
    old = read_form(organizer.get(f"{path}/change"))
    news = {"title": "Dinner", "kind": "weekdays", "weekdays": ["monday"], "closes_at": f"{DAY}T13:00", "all_day": "on"}
    for _ in range(2):  # a form that is sent twice has the stored values
        assert organizer.post(f"{path}/change", old | news).status_code == 302

    paged = organizer.get(f"{path}/change", old | {"month": ""})
    stale = organizer.post(f"{path}/change", read_form(paged) | {"place": "Room 4"})

    assert (stale.status_code, api_request("GET", event).json()["title"]) == (409, "Dinner")
    assert "Which days: “Days of the week” is saved now, and this form has “Dates”." in stale.text
    assert organizer.post(f"{path}/change", read_form(stale)).status_code == 302
    stored = api_request("GET", event).json()
    assert [stored[name] for name in ("title", "place", "dates", "start")] == ["Lunch", "Room 4", [str(DAY)], "09:00"]


def test_rejected_answer_unmarks_nothing_that_its_new_grid_lacks(organizer: Client, guest: Client) -> None:
    path = create(organizer)
    save(guest, path, "Ben", f"{DAY}.09", f"{DAY}.10")
    old = read_form(guest.get(path))
    organizer.post(f"{path}/change", read_form(organizer.get(f"{path}/change")) | {"start": "10:00"})

    rejected = guest.post(path, old | {"name": "Benny"})
    guest.post(path, read_form(rejected) | {"sure": "renamed"})

    organizer.post(f"{path}/change", read_form(organizer.get(f"{path}/change")) | {"start": "09:00"})
    form = read_form(guest.get(path))
    assert (form["name"], form["free"]) == (["Benny"], [f"{DAY}.09", f"{DAY}.10"])


def test_stale_tab_saves_only_its_own_changes(organizer: Client, guest: Client) -> None:
    path = create(organizer)
    save(guest, path, "Ben", f"{DAY}.09", f"{DAY}.10")
    old = read_form(guest.get(path))
    save(guest, path, "Ben", f"{DAY}.10/0/15", f"{DAY}.11")
    guest.post(path, old | {"free": [f"{DAY}.09", f"{DAY}.10", f"{DAY}.15"]})

    assert read_form(guest.get(path))["free"] == [f"{DAY}.10/0/15", f"{DAY}.11", f"{DAY}.15"]


def test_deadline_is_in_the_time_zone_of_the_event(organizer: Client, api_request: Any) -> None:
    eve = DAY - timedelta(days=1)
    path = create(organizer, closes_at=f"{eve}T13:00")
    event, key = path.replace("event", "events"), organizer.cookies["w2meet_event"].value

    def change(**fields: str) -> Any:
        assert organizer.post(f"{path}/change", read_form(organizer.get(f"{path}/change")) | fields).status_code == 302
        return api_request("GET", event).json()["closes_at"]

    assert api_request("GET", event).json()["closes_at"] == datetime.combine(eve, time(13), BERLIN).isoformat()
    assert change(timezone="Asia/Tokyo") == f"{eve}T13:00:00+09:00"
    assert read_form(organizer.get("/event/new", {"again": path[7:]}))["closes_at"] == [""]
    assert change(closes_at="") is None
    again = "2030-10-27T02:30:00+01:00"  # DST repeats this hour
    later = {"dates": ["2030-10-28"], "timezone": "Europe/Berlin", "closes_at": again}
    assert api_request("PATCH", event, later, key).status_code == 200
    assert change(title="Dinner") == again


@pytest.mark.parametrize(
    ("kind", "timestamp"),
    [
        ("dates", f"{DAY - timedelta(days=8)}T13:00"),
        ("dates", f"{DAY + timedelta(days=1)}T00:00"),
        ("weekdays", "0001-01-01T00:00"),
        ("weekdays", "9999-12-31T23:59"),
    ],
)
def test_deadline_must_be_between_now_and_the_last_date(organizer: Client, kind: str, timestamp: str) -> None:
    days = {"kind": kind, "dates": [str(DAY)], "weekdays": ["monday"]}

    rejected = organizer.post("/start", read_form(organizer.get("/start")) | days | {"closes_at": timestamp})

    assert rejected.status_code == 400
    assert "Choose a time between now and the last day of the poll." in rejected.text
    assert re.findall(r'name="(\w+)"[^>]* autofocus', rejected.text) == ["closes_at"]
    assert "<details open>" in rejected.text


def test_pages_are_compressed_but_not_the_api(organizer: Client) -> None:
    path = create(organizer)
    page, event = (
        organizer.get(url, headers={"Accept-Encoding": "gzip"}) for url in (path, path.replace("event", "events"))
    )

    assert page["Content-Encoding"] == "gzip"
    assert gzip.decompress(page.content).startswith(b"<!doctype html>")
    assert "Content-Encoding" not in event
    assert event["ETag"].startswith('"')


def test_deleted_user_is_removed_from_events(organizer: Client, guest: Client, ann: Any, api_request: Any) -> None:
    path = create(organizer)
    guest.get("/week", {"email": ann["email"]})
    save(guest, path, "Ann", week=ann["email"])
    save(organizer, path, "Ben", f"{DAY}.09")
    event = path.replace("event", "events")
    assert (
        api_request("PATCH", event, {"required_people": ["Ann"]}, organizer.cookies["w2meet_event"].value).status_code
        == 200
    )

    assert api_request("DELETE", f"/users/{ann['email']}").status_code == 204

    assert [
        (participant["name"], participant["required"]) for participant in api_request("GET", event).json()["people"]
    ] == [("Ben", True)]
    assert api_request("POST", "/events/query", {"event": path[7:]}).json()["event"]["attendees"] == ["Ben"]
    assert "Ann" not in fetch_page(organizer, path)
    save(organizer, path, "Ben", f"{DAY}.10")
    assert list(event_store.get(path[7:]).participants) == ["ben"]


def test_date_picker_covers_more_than_a_year(organizer: Client) -> None:
    """The update form covers the same range."""
    summer = DAY + timedelta(days=400)
    path = create(
        organizer, dates=[str(DAY), str(summer)] if (summer - DAY).days <= 90 else [str(summer)], all_day="on"
    )

    change = fetch_page(organizer, f"{path}/change")

    assert re.search(f'value="{summer}" checked', change)
    assert f'value="{DAY}" aria' in change


def test_update_form_shows_all_dates_of_the_event(organizer: Client, api_request: Any) -> None:
    dates = [str(DAY + timedelta(days=number)) for number in (520, 600)]
    path = create(organizer)
    key = organizer.cookies["w2meet_event"].value
    event = path.replace("event", "events")
    assert api_request("PATCH", event, {"dates": dates}, key).status_code == 200

    form = read_form(organizer.get(f"{path}/change"))
    organizer.post(f"{path}/change", form | {"title": "Reunion"})

    changed = api_request("GET", event).json()
    assert (changed["title"], changed["dates"]) == ("Reunion", dates)


def test_paging_the_date_picker_keeps_the_input(organizer: Client) -> None:
    entered = read_form(organizer.get("/start")) | {"title": "Jubilee", "dates": [str(DAY)], "start": ""}
    token = {"csrfmiddlewaretoken": entered["csrfmiddlewaretoken"]}

    later = organizer.post("/start", entered | {"month": "2060-01-01"})

    assert later.status_code == 200
    assert read_form(later) | token == entered | {"title": ["Jubilee"], "start": [""]}
    assert 'value="2060-01-01" aria' in later.content.decode()
    created = organizer.post(
        "/start", read_form(later) | {"dates": ["2060-01-05"], "all_day": "on", "duration": "1440"}
    )
    assert 'value="2060-01-05" checked' in fetch_page(organizer, f"{created['Location']}/change")


def test_query_prefills_the_event_form(organizer: Client) -> None:
    page = fetch_page(organizer, "/start?month=2060-01-01&title=Choir&dates=2060-01-05")

    assert 'value="Choir"' in page
    assert 'value="2060-01-05" checked' in page
    assert {
        organizer.get("/start", {"month": month}).status_code for month in ("", "x", "2100-12-31", "9999-12-31")
    } == {200}


@pytest.mark.quick
def test_update_form_can_page_to_later_dates(organizer: Client, api_request: Any) -> None:
    path = create(organizer)
    form = read_form(organizer.get(f"{path}/change"))

    later = read_form(organizer.post(f"{path}/change", form | {"title": "Jubilee", "month": "2060-01-01"}))
    organizer.post(f"{path}/change", later | {"dates": ["2060-01-05"]})

    changed = api_request("GET", path.replace("event", "events")).json()
    assert (changed["title"], changed["dates"]) == ("Jubilee", ["2060-01-05"])


def test_weekends_may_have_hours_of_their_own(organizer: Client, api_request: Any) -> None:
    monday = DAY + timedelta(days=7 - DAY.weekday())
    friday, saturday, sunday = (str(monday + timedelta(days=number)) for number in (4, 5, 6))
    weekend = {"weekend_start": "10:00", "weekend_end": "00:00"}
    path = create(organizer, dates=[friday, saturday], start="18:00", end="21:30", **weekend)
    event = path.replace("event", "events")
    assert api_request("GET", event).json()["other_hours"] == [{"date": saturday, "start": "10:00", "end": "24:00"}]

    form = read_form(organizer.get(f"{path}/change"))
    organizer.post(f"{path}/change", form | {"dates": [friday, saturday, sunday]})
    assert [hours["date"] for hours in api_request("GET", event).json()["other_hours"]] == [saturday, sunday]

    form = read_form(organizer.get(f"{path}/change"))
    assert "Choose a time." in organizer.post(f"{path}/change", form | {"weekend_end": ""}).content.decode()
    organizer.post(f"{path}/change", form | {"weekend_start": "", "weekend_end": ""})
    assert "other_hours" not in api_request("GET", event).json()


@pytest.mark.quick
def test_weekends_of_a_weekly_event_may_have_hours_of_their_own(organizer: Client, api_request: Any) -> None:
    weekend = {"weekend_start": "10:00", "weekend_end": "12:00"}
    path = create(organizer, kind="weekdays", weekdays=["friday", "sunday"], **weekend)

    assert api_request("GET", path.replace("event", "events")).json()["other_hours"] == [
        {"day": "sunday", "start": "10:00", "end": "12:00"}
    ]


def test_form_keeps_other_hours_that_it_does_not_show(organizer: Client, api_request: Any) -> None:
    monday = DAY + timedelta(days=7 - DAY.weekday())
    days = [str(monday + timedelta(days=number)) for number in (1, 5, 6)]
    path = create(organizer, dates=days)
    event, key = path.replace("event", "events"), organizer.cookies["w2meet_event"].value
    hours = [{"date": day, "start": f"1{index}:00", "end": "20:00"} for index, day in enumerate(days)]
    assert api_request("PATCH", event, {"other_hours": hours}, key).status_code == 200

    form = read_form(organizer.get(f"{path}/change"))
    organizer.post(f"{path}/change", form | {"dates": [*days, str(monday)]})
    assert api_request("GET", event).json()["other_hours"] == hours
    form = read_form(organizer.get(f"{path}/change"))
    organizer.post(f"{path}/change", form | {"weekend_start": "09:00", "weekend_end": "10:00"})

    assert [hours["start"] for hours in api_request("GET", event).json()["other_hours"]] == ["10:00", "09:00", "09:00"]


def test_date_errors_are_shown(organizer: Client) -> None:
    form = read_form(organizer.get("/start"))
    for days, message in (([-8], "That day is over."), ([0, 92], "The dates must lie within 92 days.")):
        sent = organizer.post("/start", form | {"dates": [str(DAY + timedelta(days=number)) for number in days]})
        assert message in sent.content.decode()


@pytest.mark.long
def test_first_weekday_depends_on_the_locale() -> None:
    sunday = dict.fromkeys(("en-US", "en", "en-IN", "pt-BR,pt;q=0.9", "ja", "hi-IN"), "Sunday") | {"es-MX": "domingo"}
    monday = dict.fromkeys(("en-GB", "sv", "ca-ES", ""), "Monday") | {"de": "Montag", "es-ES": "lunes"}
    for language, first in (sunday | monday).items():
        page = Client().get("/start", headers={"Accept-Language": language}).content.decode()
        assert re.findall('<abbr title="(.+?)">', page)[0] == first
        column = next(row for row in re.findall(r"<tr>(.*?)</tr>", page)[2:]).partition("</td>")[0]
        assert f'aria-label="{first}' in column


def test_update_that_conflicts_with_stored_fields_shows_an_error(organizer: Client, guest: Client) -> None:
    path = create(organizer)
    save(guest, path, "Ben", f"{DAY}.09")
    people, change = read_form(organizer.get(path)), read_form(organizer.get(f"{path}/change"))
    confirm(guest, f"{path}/people", remove="Ben")

    rejected = organizer.post(f"{path}/people", people | {"required": ["Ben"]})
    assert rejected.status_code == 400
    assert '<p class="notice bad" role="alert">There is no answer by Ben.' in rejected.text
    rejected = organizer.post(f"{path}/change", change | {"title": "Dinner", "start": "17:00"})
    assert (rejected.status_code, read_form(rejected)["title"]) == (400, ["Dinner"])
    assert "<li>The end must differ from the start." in rejected.text
    assert re.findall(r'name="(\w+)"[^>]* autofocus', rejected.text) == ["end"]


@pytest.mark.quick
def test_edit_link_of_the_organizer_shows_guests_their_own_answer(organizer: Client, guest: Client) -> None:
    path = create(organizer)
    save(organizer, path, "Ann", f"{DAY}.12")
    save(guest, path, "Ben", f"{DAY}.09", f"{DAY}.10")

    shown = read_form(guest.get(f"{path}?person=Ann"))
    assert (shown["name"], shown["free"]) == (["Ben"], [f"{DAY}.09", f"{DAY}.10"])
    assert read_form(Client().get(f"{path}?person=Ann"))["name"] == [""]


def test_rejected_answer_is_shown_in_the_submitted_time_zone(organizer: Client, guest: Client, ann: Any) -> None:
    path = create(organizer)
    form = read_form(guest.get(path)) | {"free": [f"{DAY}.11"]}
    change = read_form(organizer.get(f"{path}/change"))
    assert organizer.post(f"{path}/change", change | {"timezone": "Asia/Kolkata"}).status_code == 302

    rejected = guest.post(path, form)
    assert (rejected.status_code, read_form(rejected)["timezone"]) == (400, ["Europe/Berlin"])
    assert "<b>Europe/Berlin</b> time" in rejected.text
    assert guest.post(path, form | {"name": "Ben"}).status_code == 302
    unknown = {"name": "", "timezone": "Mars/Base", "confirmed_week": "ann@example.org"}
    for _ in range(2):
        assert guest.post(path, read_form(guest.get(path)) | unknown).status_code == 302


def test_submitting_twice_changes_nothing_and_needs_no_confirmation(organizer: Client, guest: Client) -> None:
    path = create(organizer)
    save(organizer, path, "Ann", f"{DAY}.09")
    save(guest, path, "Ben", f"{DAY}.09")
    schedule_form = read_form(organizer.get(path)) | {"begin": f"{DAY}T09:00", "timezone": "Europe/Berlin"}
    remove = read_form(guest.get(path)) | {"remove": "Ben", "sure": "remove"}

    for browser, action, form in ((organizer, "slot", schedule_form), (guest, "people", remove)):
        clicks = [browser.post(f"{path}/{action}", form) for _ in range(2)]
        assert [click.status_code for click in clicks] == [302, 302]
