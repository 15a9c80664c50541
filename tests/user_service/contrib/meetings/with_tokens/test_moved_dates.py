"""Whatever is done to a series is done to its moved dates. Ann books Mondays, and moves the second one to Tuesday."""

import json
import re
from dataclasses import replace
from datetime import timedelta

import pytest
from django.test import Client
from icalendar import Calendar

from tests.support.meetings.meeting_model import FIRST_TIME, Time
from tests.support.meetings.moved_series import (
    AFTERNOON,
    ALL,
    DAY,
    MOVED,
    REGULAR,
    TUESDAY,
    WEDNESDAY,
    WEEKLY,
    get_api_path,
    get_attended,
)
from tests.support.meetings.office import expand, format_schedule, local
from tests.support.pages.page_bookings import read_dates
from tests.support.pages.parsing import read_markup
from tests.support.system import commands
from user_service.contrib.meetings import store
from user_service.contrib.meetings.services.previews import compute_search_dates


def get_subjects(office, name):
    return [email.subject for email in office.receive() if email.name == name]


def test_moved_date_is_attended_instead_of_the_regular_one(office, path):
    assert get_attended(office, "Ann") == get_attended(office, "Ben") == ALL


def test_canceling_the_series_cancels_its_moved_date(office, path):
    office.organize(f"{path}/change", delete="1", sure="delete")

    assert get_subjects(office, "Ben") == ["Series canceled: Planning"] * 2
    assert get_attended(office, "Ann") == get_attended(office, "Ben") == []


def test_new_place_applies_to_the_moved_date(office, path):
    office.call("PATCH", get_api_path(path), {"place": "Room 7"}, office.get_token("Ann"))

    emails = [email for email in office.receive() if email.name == "Ben"]

    assert [str(email.vevent["LOCATION"]) for email in emails] == ["Room 7"] * 2


def test_inviting_and_removing_apply_to_the_moved_date(office, path):
    office.organize(f"{path}/invite", email=office.emails["Cleo"])
    office.organize(f"{path}/people", remove="Ben", sure="remove")

    assert [(email.name, email.subject) for email in office.receive()] == [
        *[("Ben", "No longer invited: Planning")] * 2,
        *[("Cleo", "Planning")] * 2,
    ]
    assert (get_attended(office, "Ben"), get_attended(office, "Cleo")) == ([], ALL)


def test_moving_again_does_not_invite_someone_who_declined_the_series(office, path):
    office.use_link("Ben", path, remove="Ben")
    assert get_subjects(office, "Ben") == ["Declined: Planning"] * 2

    assert office.move_date(path, DAY, WEEKLY.slot(1, WEDNESDAY)).status_code == 302

    assert (get_subjects(office, "Ben"), get_attended(office, "Ben")) == ([], [])


def test_decline_of_the_series_is_not_reported_in_the_email_about_one_date(office, path):
    office.use_link("Ben", path, remove="Ben")

    office.move_date(path, DAY, WEEKLY.slot(1, WEDNESDAY))

    assert get_subjects(office, "Ann") == ["Ben declined: Planning, all dates", "Changed: Planning"]


def test_attendee_without_whom_the_series_moves_has_not_declined_its_moved_date(office, path):
    office.call("PUT", f"/users/{office.emails['Ben']}/sharing", {"rule": "nobody"}, office.get_token("Ben"))

    assert office.reschedule(path, replace(WEEKLY, time=AFTERNOON), without_blockers=True).status_code == 302

    assert get_subjects(office, "Ben") == ["Canceled: Planning"] * 2
    assert office.read_calendar("Ben") == set()


def test_unsubscribing_ends_the_emails_about_the_moved_date(office, path):
    office.use_link("Ben", path)
    assert office.receive() == []

    office.move_date(path, DAY, WEEKLY.slot(1, WEDNESDAY))

    assert [email.name for email in office.receive()] == ["Ann"]


def test_next_date_may_be_a_moved_one(office, path):
    office.time_machine.move_to(local(WEEKLY.slot(0)[1]))
    office.call("PATCH", get_api_path(path), {"title": "Sync"}, office.get_token("Ann"))
    schedule = (
        "Tue 19 Mar, 10:00 to 11:00, regular dates from Mon 25 Mar, 09:00 to 10:00, then every week until Mon 1 Apr"
    )

    page = Client(headers={"Accept-Language": "en-GB"}).get(path)

    [headline] = re.findall(r'<p class="time series">(.*?)</p>', read_markup(page))
    assert re.sub("<.*?>", "", headline) == schedule
    bold, _, _ = headline.partition('<span class="recurrence">')
    assert re.sub("<.*?>", "", bold) == "Tue 19 Mar, 10:00 to 11:00, "
    assert sum(schedule in email.text for email in office.receive() if email.name == "Ben") == 1


def test_files_have_the_moved_date_under_the_uid_of_its_invitation(office, path):
    for url in (f"{path}/calendar", f"{get_api_path(path)}?format=ics"):
        calendar = Calendar.from_ical(Client().get(url).content)

        assert sorted(slot for _, slot in expand(calendar)) == ALL
        assert {vevent["UID"] for vevent in calendar.events} == office.entries["Ben"].keys()


def test_copy_of_the_series_is_no_conflict_after_a_shift(office):
    path = office.book(WEEKLY, "Ben")
    office.push_calendar("Ben", "work", [WEEKLY.slot(period) for period in range(4)])

    assert office.move_date(path, DAY, WEEKLY.slot(1, Time(0, 30, 60))).status_code == 302

    assert "No longer free" not in " ".join(read_dates(office.browsers["Ann"].get(path)))


def test_moving_again_updates_only_the_entry_of_that_date(office, path):
    office.move_date(path, DAY, WEEKLY.slot(1, WEDNESDAY))

    assert get_subjects(office, "Ben") == ["Changed: Planning"]
    assert len(office.entries["Ben"]) == 2


@pytest.mark.parametrize("change", ["move", "skip", "decline"])
def test_email_that_removes_the_last_date_is_retried(office, path, change):
    office.time_machine.move_to(local(WEEKLY.slot(2)[1]))
    last, slot = WEEKLY.date(3), WEEKLY.slot(3, TUESDAY)
    if change == "move":
        office.move_date(path, last, slot)
    elif change == "skip":
        office.organize(f"{path}/slot", skip=last)
    else:
        office.use_link("Ben", path, person="Ben", miss=last)
    office.mail_server.replies["rcpt to:<ben"] = "451 later"
    office.receive()
    office.mail_server.replies.clear()

    office.receive(3600)

    assert get_attended(office, "Ben") == ([slot] if change == "move" else [])


def test_moving_back_restores_the_date_and_cancels_nothing(office, path):
    assert office.move_date(path, DAY, WEEKLY.slot(1)).status_code == 302

    emails = [email for email in office.receive() if email.name == "Ben"]

    assert [email.subject for email in emails] == ["Back in the series: Planning", "Series updated: Planning"]
    assert not any("cancel" in email.text.lower() for email in emails)
    assert get_attended(office, "Ben") == [WEEKLY.slot(period) for period in range(4)]
    assert "moved" not in office.call("GET", get_api_path(path)).json()


def test_canceled_moved_date_can_be_restored_at_its_regular_time(office, path):
    assert office.organize(f"{path}/slot", hold=DAY).status_code == 409

    office.organize(f"{path}/slot", skip=DAY)
    assert get_subjects(office, "Ben") == ["One date canceled: Planning"]
    assert get_attended(office, "Ben") == REGULAR

    office.organize(f"{path}/slot", hold=DAY)
    assert WEEKLY.slot(1) in get_attended(office, "Ben")


def test_someone_who_attends_only_a_moved_date_has_not_declined(office, path):
    for period in (0, 2, 3):
        office.use_link("Ben", path, person="Ben", miss=WEEKLY.date(period))

    assert get_subjects(office, "Ben") == ["Series updated: Planning"]
    assert get_attended(office, "Ben") == [MOVED]
    deliveries = json.loads(commands.call("show_event", path, "--json").out)["recipients"]
    assert [delivery["status"] for delivery in deliveries] == ["sent", "sent"]


def test_moved_date_cannot_be_declined_or_moved_once_it_is_over(office, path):
    office.time_machine.move_to(local(MOVED[1]))
    etag = office.call("GET", get_api_path(path))["ETag"]

    office.use_link("Ben", path, person="Ben", miss=DAY)

    assert office.organize(f"{path}/reschedule?date={DAY}", begin="2030-03-20T10:00").status_code == 409
    assert (office.call("GET", get_api_path(path))["ETag"], office.receive()) == (etag, [])


def test_moving_without_a_busy_attendee_declines_only_that_date(office, path):
    slot = WEEKLY.slot(1, WEDNESDAY)
    office.block("Ben", slot)
    assert office.move_date(path, DAY, slot).status_code == 409

    assert office.move_date(path, DAY, slot, without_blockers=True).status_code == 302

    assert get_attended(office, "Ben") == REGULAR
    assert get_attended(office, "Ann") == sorted([*REGULAR, slot])


@pytest.mark.parametrize(("obstacle", "attends"), [(None, True), ("busy", False), ("unsubscribed", False)])
def test_move_invites_someone_who_declined_the_date_again(office, path, obstacle, attends):
    slot = WEEKLY.slot(1, WEDNESDAY)
    office.use_link("Ben", path, person="Ben", miss=DAY)
    if obstacle == "busy":
        office.block("Ben", slot)
    elif obstacle == "unsubscribed":
        office.use_link("Ben", path)

    assert office.move_date(path, DAY, slot).status_code == 302

    assert (slot in office.read_busy("Ben")) == attends


def test_rescheduled_series_does_not_invite_someone_to_the_moved_date_that_they_declined(office, path):
    office.use_link("Ben", path, remove="Ben")
    new = replace(WEEKLY, time=AFTERNOON)

    office.reschedule(path, new)

    assert get_attended(office, "Ben") == [new.slot(period) for period in (0, 2, 3)]


@pytest.mark.parametrize(("at", "attends"), [(TUESDAY, True), (Time(0, 30, 60), False)], ids=["apart", "overlapping"])
def test_decline_of_a_canceled_moved_date_holds_only_if_the_restored_date_overlaps_it(office, path, at, attends):
    office.move_date(path, DAY, WEEKLY.slot(1, at))
    office.use_link("Ben", path, person="Ben", miss=DAY)

    for action in ("skip", "hold"):
        office.organize(f"{path}/slot", **{action: DAY})

    assert (WEEKLY.slot(1) in get_attended(office, "Ben")) == attends


def test_restored_date_stays_declined_for_someone_who_would_not_hear_of_it(office, path):
    office.use_link("Ben", path, person="Ben", miss=DAY)
    office.use_link("Ben", path)

    for action in ("skip", "hold"):
        office.organize(f"{path}/slot", **{action: DAY})

    assert office.read_busy("Ben") == REGULAR


def test_date_that_is_moved_to_a_declined_time_is_declined(office, path):
    office.use_link("Ben", path, person="Ben", miss=WEEKLY.date(2))
    office.organize(f"{path}/slot", skip=WEEKLY.date(2))

    assert office.move_date(path, DAY, WEEKLY.slot(2)).status_code == 302

    assert get_attended(office, "Ben") == [WEEKLY.slot(0), WEEKLY.slot(3)]


@pytest.mark.parametrize(
    ("slot", "status", "message"),
    [
        (WEEKLY.slot(2, Time(0, 30, 60)), 409, "already has a meeting on Mon 25 Mar"),
        (WEEKLY.slot(1, Time(367, 0, 60)), 400, "at most 366 days"),
    ],
    ids=["another date", "too far"],
)
def test_impossible_move_changes_nothing(office, path, slot, status, message):
    response = office.move_date(path, DAY, slot)

    assert (response.status_code, message in response.text) == (status, True)
    assert get_attended(office, "Ben") == ALL


def test_series_cannot_take_the_time_of_its_moved_date(office):
    path = office.book(WEEKLY, "Ben")
    office.move_date(path, DAY, WEEKLY.slot(2, AFTERNOON))

    assert office.reschedule(path, replace(WEEKLY, time=AFTERNOON)).status_code == 409


def test_extending_a_series_onto_a_postponed_date_names_that_date(office, path):
    office.move_date(path, WEEKLY.date(3), WEEKLY.slot(4))
    event = office.call("GET", get_api_path(path)).json()
    longer = event["slot"] | event["series"] | {"until": str(WEEKLY.date(5))}

    page = office.reschedule(path, replace(WEEKLY, last=5))
    response = office.api_request("PUT", f"{get_api_path(path)}/slot", office.get_token("Ann"), longer)

    for rejected in (page, response):
        assert rejected.status_code == 409
        assert "The series already has a meeting on Mon 8 Apr, 09:00 (Europe/Berlin time)." in rejected.text


@pytest.mark.parametrize(("period", "day"), [(0, "Mon 11 Mar"), (2, "Mon 25 Mar")])
def test_suggested_series_skips_a_date_whose_time_a_moved_date_has(office, path, period, day):
    """*Find a time* ignores all reservations of the series, also those of its moved dates."""
    moved, new = WEEKLY.slot(period, Time(0, 270, 60)), replace(WEEKLY, time=AFTERNOON)
    office.move_date(path, DAY, moved)

    page = office.browsers["Ann"].get(f"{path}/reschedule", format_schedule(new))

    assert f"The series loses {day}." in page.text
    assert office.confirm(f"{path}/reschedule", page).status_code == 302
    assert get_attended(office, "Ben") == sorted([moved, *(new.slot(other) for other in {0, 2, 3} - {period})])


def test_search_for_a_new_time_covers_this_week_if_only_a_postponed_date_remains(office, path):
    office.move_date(path, DAY, WEEKLY.slot(3, Time(10, 0, 60)))
    event = store.get(path.rpartition("/")[2]).event
    now = local(WEEKLY.slot(4, TUESDAY)[0])

    assert compute_search_dates(event, now) == (now.date(), WEEKLY.date(5))


def test_series_keeps_one_date_at_its_regular_time(office):
    path = office.book(replace(WEEKLY, last=1), "Ben")
    office.move_date(path, DAY, MOVED)
    first = WEEKLY.date(0)

    assert office.organize(f"{path}/slot", skip=first).status_code == 400
    assert office.organize(f"{path}/reschedule?date={first}", begin=f"{first}T15:00").status_code == 409
    assert read_dates(office.browsers["Ann"].get(path))[0].endswith("09:00")  # it has no buttons


@pytest.mark.parametrize(
    ("first", "last", "stays"), [(0, 3, True), (2, 3, True), (0, 0, False), (3, 3, False)], ids=str
)
def test_move_stays_while_its_week_is_in_the_series(office, path, first, last, stays):
    new = replace(WEEKLY, time=AFTERNOON, skipped=frozenset(range(first)), last=last)
    fields = {"begin": f"{local(new.slot(first)[0]):%Y-%m-%dT%H:%M}", "until": new.date(last)}
    page = Client(headers={"Accept-Language": "en-GB", "Sec-Fetch-Site": "same-origin"})
    page.cookies = office.browsers["Ann"].cookies
    warning = re.search("The series loses [^<]*", page.post(f"{path}/reschedule", fields).text)

    assert office.reschedule(path, new).status_code == 302

    assert (MOVED in get_attended(office, "Ben")) == stays
    assert bool(warning and "Tue 19 Mar" in warning[0]) != stays


def test_decline_of_a_moved_date_holds_if_the_series_moves_without_an_unsubscribed_attendee(office, path):
    for period in range(4):
        office.use_link("Ben", path, person="Ben", miss=WEEKLY.date(period))
    office.use_link("Ben", path)
    new = replace(WEEKLY, time=AFTERNOON)
    assert office.reschedule(path, new).status_code == 302
    assert office.read_busy("Ben") == []

    assert office.use_link("Ben", path, rejoin="Ben").status_code == 200

    assert office.read_busy("Ben") == [new.slot(period) for period in (0, 2, 3)]


def test_series_that_takes_the_time_of_a_moved_date_absorbs_it(office, path):
    new = replace(WEEKLY, time=TUESDAY)

    assert office.reschedule(path, new).status_code == 302

    assert get_attended(office, "Ben") == [new.slot(period) for period in range(4)]
    assert "moved" not in office.call("GET", get_api_path(path)).json()


def test_series_that_absorbs_a_declined_date_does_not_invite_to_it_again(office, path):
    office.use_link("Ben", path, remove="Ben")
    new = replace(WEEKLY, time=TUESDAY)

    office.reschedule(path, new)

    assert get_attended(office, "Ben") == [new.slot(period) for period in (0, 2, 3)]


def test_single_meeting_that_absorbs_a_moved_date_keeps_it_and_its_decline(office, path):
    office.use_link("Ben", path, remove="Ben")
    office.receive()
    start, end = (local(minute).isoformat() for minute in MOVED)

    office.call("PUT", f"{get_api_path(path)}/slot", {"start": start, "end": end}, office.get_token("Ann"))

    assert get_subjects(office, "Ann") == ["Back in the series: Planning", "Changed: Planning"]
    assert (get_attended(office, "Ann"), get_attended(office, "Ben")) == ([MOVED], [])


def test_api_shows_moved_dates_and_ignores_them_in_requests(office, path):
    office.time_machine.move_to(local(WEEKLY.slot(0)[1]))
    url, token = get_api_path(path), office.get_token("Ann")
    event = office.call("GET", url).json()
    assert event["slot"]["start"] == "2030-03-25T09:00:00+01:00"
    assert event["moved"] == [
        {"date": "2030-03-18", "start": "2030-03-19T10:00:00+01:00", "end": "2030-03-19T11:00:00+01:00"}
    ]

    assert office.call("PATCH", url, event | {"moved": []}, token).json() == event
    schedule = event["slot"] | event["series"] | {"moved": []}
    assert office.call("PUT", f"{url}/slot", schedule, token).json()["moved"] == event["moved"]


@pytest.mark.parametrize(
    ("read_after", "sent_after"), [(0, 0), (0, 2), (3, 3)], ids=["running", "a date has passed", "only moved"]
)
def test_sending_back_the_schedule_of_a_running_series_changes_nothing(office, path, read_after, sent_after):
    office.move_date(path, DAY, WEEKLY.slot(4, TUESDAY))
    office.receive()
    url = get_api_path(path)
    office.time_machine.move_to(local(WEEKLY.slot(read_after)[1]) + timedelta(days=2))
    event = office.call("GET", url)
    office.time_machine.move_to(local(WEEKLY.slot(sent_after)[1]) + timedelta(days=2))

    response = office.call("PUT", f"{url}/slot", event.json()["slot"] | event.json()["series"], office.get_token("Ann"))

    assert (response["ETag"], office.receive()) == (event["ETag"], [])


def test_sending_back_the_schedule_of_a_running_poll_changes_nothing(office):
    path = office.create_poll()
    office.put_slot(path, WEEKLY)
    office.receive()
    office.time_machine.move_to(local(WEEKLY.slot(1)[1]))
    url = get_api_path(path)
    event = office.call("GET", url)

    response = office.call("PUT", f"{url}/slot", event.json()["slot"] | event.json()["series"], office.poll_key)

    assert (response["ETag"], office.receive()) == (event["ETag"], [])


def test_move_ends_if_the_api_no_longer_skips_its_date(office, path):
    office.call("PUT", f"{get_api_path(path)}/slot", format_schedule(WEEKLY), office.get_token("Ann"))

    assert get_attended(office, "Ben") == [WEEKLY.slot(period) for period in range(4)]


def test_list_of_meetings_has_a_moved_date_in_its_place_on_any_page(office, path):
    between = replace(WEEKLY, repeat=None, time=Time(3, 0, 60))
    office.put_booking(between)
    office.move_date(path, WEEKLY.date(3), WEEKLY.slot(3, TUESDAY))
    items, url = [], f"/users/{office.emails['Ben']}/meetings?limit=1"

    while url:
        page = office.call("GET", url).json()
        items, url = items + page["results"], page["next"]

    assert [(item["start"][5:10], item.get("repeat"), len(item["meetings"])) for item in items] == [
        ("03-11", "weekly", 2),
        ("03-14", None, 1),
        ("03-19", None, 1),
        ("04-02", None, 1),
    ]


def test_operator_traces_and_resends_the_invitation_to_a_moved_date(office, path):
    office.mail_server.replies["RCPT TO:<ben@"] = "550 5.1.1 No such mailbox"
    office.move_date(path, DAY, WEEKLY.slot(1, WEDNESDAY))
    office.receive()
    deliveries = json.loads(commands.call("show_event", path, "--json").out)["recipients"]
    assert [delivery["status"] for delivery in deliveries] == ["sent", "rejected"]
    office.mail_server.replies.clear()

    assert commands.call("show_event", path, "--resend", office.emails["Ben"]).code == 0

    assert len(get_subjects(office, "Ben")) == 2
    assert WEEKLY.slot(1, WEDNESDAY) in get_attended(office, "Ben")


@pytest.mark.parametrize("repeat", ["fortnightly", "monthly"])
def test_move_follows_its_period_across_a_dst_change(office, repeat):
    series = replace(WEEKLY, repeat=repeat)
    path = office.book(series, "Ben")
    slot = series.slot(1, FIRST_TIME)
    moved = tuple(minute + timedelta(days=8) // timedelta(minutes=1) for minute in slot)
    office.move_date(path, series.date(1), moved)
    new = replace(series, time=TUESDAY)

    assert office.reschedule(path, new).status_code == 302

    assert get_attended(office, "Ben") == sorted([moved, *(new.slot(period) for period in (0, 2, 3))])
    assert len(office.entries["Ben"]) == 2
