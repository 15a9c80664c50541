"""A series from the pages keeps its past. Ann has booked Ben for four Mondays at 9:00, from 11 March 2030."""

import re
from datetime import date

import pytest

from tests.support.meetings.moved_series import WEEKLY, get_api_path
from tests.support.meetings.series_pages import SeriesPage
from tests.support.pages.parsing import read_form
from tests.support.system.commands import call, call_json

HELD, REST = ["03-11T09:00", "03-18T09:00"], ["03-25T09:00", "04-01T09:00"]
STAYS = "The meetings that have already begun stay on record"


@pytest.fixture
def page(office, book_once):
    def book():
        path = office.book(WEEKLY, "Ben")
        office.receive()
        return path

    return SeriesPage(office, book_once(book))


@pytest.fixture
def begun(page):
    """It is the Wednesday after the second meeting."""
    page.travel("03-20T12:00")
    return page


@pytest.mark.quick
def test_canceling_keeps_the_past_in_a_part_without_a_link(begun, office):
    assert STAYS in office.organize(f"{begun.path}/change", delete="1").text
    begun.cancel()

    assert [begun.agenda(name) for name in ("Ann", "Ben")] == [HELD, HELD]
    assert [(email.name, email.subject) for email in office.receive()] == [
        (name, "Series ended: Planning") for name in ("Ann", "Ben")
    ]
    assert begun.calendar("Ben") == HELD
    [part] = call_json("list_meetings", office.emails["Ben"], "--from", "2030-03-01")["results"]
    assert (part["url"], office.browsers["Ann"].get(f"/event/{part['id']}").status_code) == (None, 404)
    assert office.api_request("DELETE", f"/events/{part['id']}", office.root).status_code == 404


def test_worker_that_is_late_keeps_only_what_had_begun(begun, office):
    begun.cancel()

    begun.travel("03-26T12:00")
    office.receive()

    assert begun.calendar("Ben") == HELD


def test_series_that_has_not_begun_leaves_nothing(page, office):
    assert STAYS not in office.organize(f"{page.path}/change", delete="1").text
    page.cancel()
    office.receive()

    assert (page.agenda("Ben"), page.calendar("Ben")) == ([], [])


def test_operator_erases_the_part_in_a_second_step(begun):
    part = call_json("delete_event", begun.path, "--yes")["earlier_part"]

    assert begun.agenda("Ben") == HELD == [each["start"][5:16] for each in begun.items("Ann")[0]["meetings"]]
    assert call("show_event", part["id"]).code == 0
    assert ("earlier_part" in call_json("delete_event", part["id"], "--yes"), begun.agenda("Ben")) == (False, [])


def test_outdated_link_names_the_past_dates_that_it_books(page, office):
    url, note = office.build_booking_url(WEEKLY, "Cleo"), "This also books dates that have passed"
    page.cancel()
    assert note not in office.browsers["Ann"].get(url).text

    page.travel("03-20T12:00")

    assert f"{note}: Mon 11 Mar and Mon 18 Mar." in office.browsers["Ann"].get(url).text


def test_form_cannot_book_the_past_of_its_canceled_series_again(office):
    url = office.build_booking_url(WEEKLY, "Ben")
    form = read_form(office.browsers["Ann"].get(url))
    page = SeriesPage(office, office.organize(url, **form)["Location"])
    page.travel("03-20T12:00")
    page.cancel()

    assert (office.organize(url, **form).status_code, page.agenda("Ben")) == (403, HELD)


@pytest.mark.quick
@pytest.mark.parametrize("begin", ["03-11T15:00", "03-18T15:00", "03-25T15:00"])
def test_typed_hour_applies_to_the_rest(begun, begin):
    for _ in range(2):
        assert begun.reschedule(begin).status_code == 302
        assert begun.agenda("Ben") == [*HELD, "03-25T15:00", "04-01T15:00"]
    assert len(begun.items("Ben")) == 2


def test_suggested_time_applies_to_the_rest(begun, office):
    url = f"{begun.path}/reschedule"
    query = {"start": "2030-03-26T08:00Z", "end": "2030-03-26T09:00Z", "until": "2030-04-02"}

    confirmation = office.browsers["Ann"].get(url, query)
    office.confirm(url, confirmation)

    assert (STAYS in confirmation.text, "notice unsure" in confirmation.text) == (True, False)
    assert begun.agenda("Ben") == [*HELD, "03-26T09:00", "04-02T09:00"]


@pytest.mark.parametrize(("until", "record_count"), [("2030-04-08", 1), ("2031-03-24", 2)])
def test_form_opens_on_the_next_date_and_a_later_end_keeps_the_past(begun, office, until, record_count):
    form = read_form(office.browsers["Ann"].get(f"{begun.path}/reschedule?manual"))

    assert form["begin"] == ["2030-03-25T09:00"]
    assert office.organize(f"{begun.path}/reschedule", **form | {"until": until}).status_code == 302
    assert set(begun.agenda("Ben")) >= {*HELD, *REST, "04-08T09:00"}
    assert len(begun.items("Ben")) == record_count


def test_todays_meeting_cannot_move_to_an_hour_that_has_passed(page):
    page.travel("03-18T08:30")

    assert "This would move the meeting on 2030-03-18 to a time that has passed" in page.reschedule("03-18T08:00").text
    assert page.agenda("Ben") == HELD + REST


@pytest.mark.quick
def test_invited_and_removed_attendees_have_only_their_own_dates(begun, office):
    begun.invite("Cleo")
    assert STAYS in office.organize(f"{begun.path}/people", remove="Ben").text
    begun.remove("Ben")

    assert [begun.agenda(name) for name in ("Ann", "Ben", "Cleo")] == [HELD + REST, HELD, REST]
    assert [email.name for email in office.receive()] == ["Ben", "Cleo"]
    assert [begun.calendar(name) for name in ("Ann", "Ben", "Cleo")] == [HELD + REST, HELD, REST]


def test_decline_keeps_the_past_and_its_undo_adds_none(begun):
    begun.remove("Ben", by="Ben")
    assert begun.agenda("Ben") == HELD

    begun.travel("03-27T12:00")
    begun.undo_decline("Ben")

    assert (begun.agenda("Ann"), begun.agenda("Ben")) == (HELD + REST, [*HELD, REST[1]])


def test_running_meeting_is_listed_once_and_has_no_link_on_the_start_page(page, office):
    page.travel("03-18T09:30")

    page.invite("Cleo")

    assert (page.agenda("Ben"), page.agenda("Cleo"), page.canceled_dates()) == (HELD + REST, REST, [])
    start_page = office.browsers["Ben"].get("/start").text
    assert set(re.findall(r'href="(/event/\w{16})', start_page)) == {page.path}


def test_series_that_is_over_names_the_remedy_and_resumes_without_a_break(page):
    page.travel("04-10T12:00")

    for refused in (page.invite("Cleo"), page.remove("Ben"), page.reschedule("03-11T15:00")):
        assert refused.status_code == 400
        assert "reschedule it with a later last date" in refused.text or "This time has passed" in refused.text
    assert page.reschedule("03-11T09:00", until="2030-04-15").status_code == 302
    assert page.agenda("Ben") == [*HELD, *REST, "04-15T09:00"]


@pytest.mark.parametrize("weekday", [1, 2])
def test_date_that_was_moved_earlier_and_held_is_not_canceled(page, office, weekday):
    page.move("03-25", "03-13T09:00")
    office.receive()
    page.travel("03-13T09:30")
    day = date(2030, 3, 24 + weekday)

    page.invite("Cleo")
    assert [email.name for email in office.receive()] == ["Cleo"]
    page.reschedule(f"03-{17 + weekday}T11:00", until="2030-04-07")

    assert page.canceled_dates() == []
    assert "cannot get" in office.organize(f"{page.path}/slot", hold=day).text
    assert page.agenda("Ben") == [HELD[0], "03-13T09:00", f"03-{17 + weekday}T11:00", f"04-0{weekday}T11:00"]


@pytest.mark.quick
def test_second_split_remembers_a_date_that_was_brought_forward(page):
    page.move("03-25", "03-13T09:00")
    page.travel("03-14T12:00")
    page.invite("Cleo")
    page.travel("03-19T12:00")

    page.remove("Cleo")

    assert (page.canceled_dates(), page.agenda("Ben")) == ([], [HELD[0], "03-13T09:00", HELD[1], REST[1]])


def test_held_moved_date_is_listed_once_after_a_new_weekday(page):
    page.move("03-18", "03-19T09:00")
    page.travel("03-20T12:00")

    page.reschedule("03-28T09:00", until="2030-04-07")

    assert page.agenda("Ben") == [HELD[0], "03-19T09:00", "03-28T09:00", "04-04T09:00"]


def test_earlier_end_keeps_a_later_date_that_was_brought_forward(page):
    page.move("04-01", "03-13T09:00")
    page.travel("03-14T12:00")

    page.reschedule("03-18T09:00", until="2030-03-25")

    assert page.agenda("Ben") == [HELD[0], "03-13T09:00", HELD[1], REST[0]]


@pytest.mark.quick
def test_moved_date_counts_as_a_date_ahead(page):
    page.move("03-18", "04-10T09:00")
    page.travel("04-03T12:00")

    assert [page.invite("Cleo").status_code, page.remove("Ben").status_code] == [302, 302]

    assert [page.agenda(name) for name in ("Ben", "Cleo")] == [[HELD[0], *REST], ["04-10T09:00"]]
    page.cancel()
    assert (page.agenda("Ann"), len(page.items("Ann"))) == ([HELD[0], *REST], 1)


@pytest.mark.parametrize("begin", ["03-14T09:00", "04-04T09:00"])
def test_upcoming_moved_date_outlasts_a_later_weekday_in_a_week_that_has_met(page, begin):
    page.move("03-18", "04-10T12:00")
    page.travel("03-26T12:00")

    page.reschedule(begin, until="2030-04-07")

    assert page.agenda("Ben") == [HELD[0], REST[0], "04-04T09:00", "04-10T12:00"]


@pytest.fixture
def only_moved(page):
    """An earlier part has all regular dates, and one moved date is ahead."""
    page.move("03-18", "04-10T09:00")
    page.travel("04-03T12:00")
    page.invite("Cleo")
    return page


def test_last_moved_date_can_be_canceled_after_a_split(only_moved, office):
    assert office.organize(f"{only_moved.path}/slot", skip="2030-03-18").status_code == 302

    assert only_moved.remove("Cleo").status_code == 400
    office.browsers["Ben"].post(f"{only_moved.path}/absences", {"come": "2030-04-01", "person": "Ben"})
    assert [only_moved.agenda(name) for name in ("Ben", "Cleo")] == [[HELD[0], *REST], []]


@pytest.mark.parametrize(("begin", "added"), [("03-11T09:00", "04-08T09:00"), ("03-21T15:00", "04-11T15:00")])
def test_series_with_only_a_moved_date_resumes_with_an_old_start(only_moved, begin, added):
    assert only_moved.reschedule(begin, until="2030-04-14").status_code == 302

    assert only_moved.agenda("Ben") == sorted([HELD[0], *REST, "04-10T09:00", added])


def test_api_can_send_its_old_start_and_skip_the_first_date(begun, office):
    slot = {"start": "2030-03-11T09:00+01:00", "end": "2030-03-11T10:00+01:00"}
    series = slot | {"repeat": "weekly", "until": "2030-04-01", "skipped": ["2030-03-11"]}
    single = {"start": "2030-03-26T09:00+01:00", "end": "2030-03-26T10:00+01:00"}

    for body, expected in ((series, [HELD[1], *REST]), (single, [HELD[1], "03-26T09:00"]), (series, [HELD[1], *REST])):
        office.call("PUT", f"{get_api_path(begun.path)}/slot", body, office.get_token("Ann"))
        assert begun.agenda("Ben") == expected


def test_deletion_and_a_new_email_reach_the_part(begun, office):
    begun.cancel()
    office.receive()

    assert call("change_email", office.emails["Ann"], "ann@example.com").code == 0
    assert call("delete_user", office.emails["Ben"], "--yes").code == 0

    [part] = call_json("list_meetings", "ann@example.com", "--from", "2030-03-01")["results"]
    assert "Ben" not in call("show_event", part["id"]).out
