"""Who may see and change the bookings that a series is linked to."""

from functools import partial

import pytest

from tests.support.access.tokens import ANN, BOB
from tests.support.api.problems import assert_problem
from tests.support.system.commands import call

WEEKLY = {"repeat": "weekly", "until": "2030-01-28", "timezone": "UTC"}
SERIES, MOVED = "/bookings/course", "/bookings/moved"


def lesson(day, *attendees, **fields):
    times = {"start": f"2030-01-{day:02}T09:00Z", "end": f"2030-01-{day:02}T10:00Z"}
    return {"title": "Lesson", "attendees": attendees, "if_free": False, **times, **fields}


@pytest.fixture
def school(create_user, create_token, api_request, ann, bob):
    """An integration that has booked a series for Ann. Bob is hidden from it."""
    api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "nobody"})
    create_user("school@example.org")
    token = create_token("school@example.org", "bookings", "freebusy:read", days=3000)
    assert api_request("PUT", SERIES, token, lesson(7, ANN, **WEEKLY)).status_code == 201
    return token


@pytest.fixture
def replace_date(api_request):
    return lambda token, *attendees: api_request(
        "PUT", MOVED, token, lesson(21, *attendees, booking="course", replaces="2030-01-21")
    )


def test_replacement_belongs_to_the_owner_of_its_series(school, root, replace_date, api_request):
    assert replace_date(root, ANN).status_code == 201

    assert api_request("PUT", MOVED, school, lesson(21, ANN, place="Room 2")).status_code == 200


def test_another_user_cannot_replace_a_date(school, create_token, replace_date):
    assert_problem(replace_date(create_token(ANN, "bookings", "freebusy:read"), ANN), 403, "Another user has made this")


def test_hidden_replacement_is_omitted_and_cannot_be_canceled_with_its_series(school, root, replace_date, api_request):
    replace_date(root, BOB)
    before = api_request("GET", SERIES, root)

    assert "moved" not in api_request("GET", f"/bookings?attendees={ANN}", school).text
    assert "moved" not in api_request("PUT", SERIES, school, lesson(7, ANN, **WEEKLY)).text
    for response in (
        api_request("DELETE", SERIES, school),
        api_request("PUT", SERIES, school, lesson(7, ANN, **WEEKLY | {"until": "2030-01-14"})),
    ):
        assert "moved" not in assert_problem(response, 403, "This would also cancel a replacement")["detail"]
    assert api_request("GET", SERIES, root).json() == before.json()
    assert before.json()["replacements"] == [{"id": "moved", "date": "2030-01-21"}]


def test_hidden_series_is_omitted_from_its_replacement(school, root, replace_date, api_request):
    replace_date(school, ANN)
    api_request("PUT", SERIES, root, lesson(7, BOB, **WEEKLY))
    api_request("PUT", MOVED, root, lesson(21, ANN))

    assert api_request("GET", MOVED, school).json().keys() & {"id", "replacement_for"} == {"id"}


def test_hidden_replacement_is_not_changed_with_its_series(school, root, replace_date, api_request):
    replace_date(root, BOB)

    response = api_request("PUT", SERIES, school, lesson(7, ANN, **WEEKLY, title="Piano"))

    assert "moved" not in assert_problem(response, 403, "This would also change a replacement")["detail"]
    assert [api_request("GET", path, root).json()["title"] for path in (SERIES, MOVED)] == ["Lesson", "Lesson"]


def test_hidden_earlier_part_is_not_named(school, create_token, root, api_request, time_machine):
    put = partial(api_request, "PUT", SERIES)
    put(root, lesson(7, BOB, **WEEKLY))
    time_machine.move_to("2030-01-15T00:00Z")
    [part_id] = put(create_token("root@example.org", "users:write"), lesson(7, ANN, **WEEKLY)).json()["earlier_parts"]

    rejected = put(school, lesson(7, ANN, **WEEKLY, skipped=["2030-01-14"]))

    assert rejected.status_code == 403
    assert part_id not in rejected.text + api_request("GET", SERIES, school).text


def test_inherited_invitee_does_not_reveal_the_new_email_of_a_hidden_user(
    school, root, replace_date, api_request, mail_server
):
    api_request("PUT", SERIES, school, lesson(7, ANN, **WEEKLY, invite=[BOB]))
    assert call("change_email", BOB, "secret@example.org").code == 0

    assert replace_date(root, ANN).json()["invite"] == ["secret@example.org"]
    assert api_request("GET", MOVED, school).status_code == 403
    api_request("PUT", SERIES, root, lesson(7, ANN, **WEEKLY, title="Lesson"))
    api_request("PUT", MOVED, root, lesson(21, ANN, invite=["secret@example.org"]))
    assert api_request("GET", SERIES, school).json().keys() & {"id", "replacements"} == {"id"}


def test_id_that_has_kept_links_keeps_its_owner(school, root, create_token, replace_date, api_request):
    api_request("PUT", SERIES, school, lesson(21, ANN, **WEEKLY, skipped=["2030-01-28"]))
    replace_date(school, ANN)
    other, body = create_token(ANN, "bookings", "freebusy:read"), lesson(7, ANN, **WEEKLY)

    assert_problem(api_request("PUT", SERIES, other, body), 403, "Another user has made a booking with this id")
    assert [api_request("PUT", SERIES, token, body).status_code for token in (root, school)] == [201, 200]


def test_successor_does_not_unlink_a_hidden_replacement(school, root, replace_date, api_request):
    replace_date(root, BOB)

    assert api_request("PUT", "/bookings/next", school, lesson(14, ANN, **WEEKLY, booking="course")).status_code == 201
    assert "replacements" in api_request("GET", SERIES, root).json()


def test_successor_of_another_user_unlinks_nothing(school, create_token, replace_date, api_request):
    replace_date(school, ANN)
    other = create_token(ANN, "bookings", "freebusy:read")

    assert api_request("PUT", "/bookings/next", other, lesson(14, ANN, **WEEKLY, booking="course")).status_code == 201
    assert "replacements" in api_request("GET", SERIES, school).json()
