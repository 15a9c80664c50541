"""What a token with the scope `bookings` can learn and change: only what concerns users whom it may see."""

import logging
from collections.abc import Callable
from typing import Any
from urllib.parse import urlsplit

import pytest

from tests.support.access.tokens import ANN, BOB, QUERY_PATHS, RELAYING_SERVICES, APIRequest, CreateToken, http_get
from tests.support.api.problems import assert_problem
from tests.support.store.round_trips import count_round_trips
from tests.support.system.commands import call
from tests.support.system.servers import Service

BOT, NOBODY = "bot@example.org", "nobody@example.org"
HIDDEN_ATTENDEE = "This booking names a user who does not share"


def build_booking(*attendees: str, hour: int = 9, **fields: Any) -> dict[str, Any]:
    slot = {"start": f"2030-01-07T{hour:02}:00:00Z", "end": f"2030-01-07T{hour + 1:02}:00:00Z"}
    return {"title": "Talk", "place": "Room 1", "attendees": attendees, **slot, **fields}


@pytest.fixture
def bot(create_user: Callable[..., None], create_token: CreateToken, ann: str, bob: str) -> str:
    create_user(BOT)
    return create_token(BOT, "bookings", "freebusy:read:all")


@pytest.fixture
def share(api_request: APIRequest, bob: str) -> Callable[..., None]:
    """Return a function that sets Bob's sharing rule."""

    def share(rule: str, **fields: Any) -> None:
        assert api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": rule, **fields}).status_code == 200

    return share


@pytest.fixture
def private(api_request: APIRequest, bot: str, share: Callable[..., None]) -> None:
    """Store the booking `private` for Ann and Bob, and then hide Bob."""
    assert api_request("PUT", "/bookings/private", bot, build_booking(ANN, BOB)).status_code == 201
    share("nobody")


def test_scope_allows_all_booking_endpoints(bot: str, api_request: APIRequest) -> None:
    assert api_request("PUT", "/bookings/talk", bot, build_booking(ANN, BOB)).status_code == 201
    assert api_request("PUT", "/bookings/next", bot, build_booking(ANN, booking="talk")).status_code == 201
    assert api_request("DELETE", "/bookings/next", bot).status_code == 204
    assert api_request("GET", "/bookings/talk", bot).json()["attendees"] == [ANN, BOB]
    for path, field in ((f"/bookings?attendees={BOB}", "id"), (f"/users/{BOB}/meetings", "booking")):
        [listed] = api_request("GET", path, bot).json()["results"]
        assert (listed[field], listed["title"], listed["place"]) == ("talk", "Talk", "Room 1")


def test_scope_needs_permission_to_read_availability(
    bot: str, create_token: CreateToken, api_request: APIRequest
) -> None:
    assert api_request("PUT", "/bookings/talk", bot, build_booking(ANN)).status_code == 201
    token = create_token(BOT, "bookings")

    for method, path, body in (
        ("PUT", "/bookings/other", build_booking(BOB)),
        ("PUT", "/bookings/other", build_booking(NOBODY)),
        ("GET", "/bookings/talk", None),
        ("DELETE", "/bookings/talk", None),
        ("GET", f"/bookings?attendees={ANN}", None),
        ("GET", f"/users/{ANN}/meetings", None),
        ("GET", f"/users/{NOBODY}/meetings", None),
    ):
        assert_problem(api_request(method, path, token, body), 403, "This needs a token with the scope freebusy:read")


@pytest.mark.usefixtures("private")
def test_hidden_user_looks_like_an_unknown_one(bot: str, root: str, api_request: APIRequest) -> None:
    def probe(email: str) -> list[tuple[int, str, str]]:
        responses = [
            api_request("PUT", "/bookings/new", bot, build_booking(ANN, email)),  # both are busy then
            api_request("PUT", "/bookings/new", bot, build_booking(email, hour=10, if_free=False)),
            api_request("GET", f"/bookings?attendees={email}", bot),
            api_request("GET", f"/users/{email}/meetings", bot),
            api_request("GET", f"/users/{email}/meetings?start=soon", bot),
        ]
        return [(one.status_code, one.json()["type"], one.json()["detail"].replace(email, "")) for one in responses]

    assert probe(BOB) == probe(NOBODY)
    assert {status for status, _, _ in probe(BOB)} == {404}
    mixed = api_request("PUT", "/bookings/new", bot, build_booking(NOBODY, BOB, "a@example.org"))
    assert mixed.json()["unknown_attendees"] == ["a@example.org", BOB, NOBODY]
    assert api_request("PUT", "/bookings/new", root, build_booking(BOB, hour=10)).status_code == 201


def test_sharing_list_decides_whom_a_token_may_book(
    bot: str, create_token: CreateToken, share: Callable[..., None], api_request: APIRequest
) -> None:
    personal = create_token(ANN, "bookings", "freebusy:read")

    share("list", people=[])
    assert api_request("PUT", "/bookings/one", personal, build_booking(BOB)).status_code == 404
    assert api_request("PUT", "/bookings/one", bot, build_booking(BOB)).status_code == 201
    share("list", people=[ANN])
    assert api_request("PUT", "/bookings/two", personal, build_booking(BOB, hour=10)).status_code == 201


@pytest.mark.usefixtures("private")
def test_booking_with_a_hidden_attendee_cannot_be_read_or_changed(bot: str, root: str, api_request: APIRequest) -> None:
    before = api_request("GET", "/bookings/private", root)

    for response in (
        api_request("GET", "/bookings/private", bot),
        api_request("GET", f"/bookings/private?format=ics&organizer={ANN}", bot),
        api_request("GET", "/bookings/private", bot, **{"If-None-Match": before["ETag"]}),
        api_request("PUT", "/bookings/private", bot, build_booking(ANN)),
        api_request("PUT", "/bookings/other", bot, build_booking(ANN, booking="private")),
        api_request("DELETE", "/bookings/private", bot),
    ):
        assert_problem(response, 403, HIDDEN_ATTENDEE)
        assert BOB not in response.text

    assert api_request("GET", "/bookings/private", root)["ETag"] == before["ETag"]


@pytest.mark.usefixtures("private")
def test_lists_reveal_only_the_time_of_a_booking_with_a_hidden_attendee(bot: str, api_request: APIRequest) -> None:
    assert api_request("PUT", "/bookings/public", bot, build_booking(ANN, hour=10)).status_code == 201

    page = api_request("GET", f"/bookings?attendees={ANN}&limit=1", bot).json()
    meetings = api_request("GET", f"/users/{ANN}/meetings", bot).json()["results"]

    assert ([booking["id"] for booking in page["results"]], page["next"]) == (["public"], None)
    assert [(meeting["title"], meeting["place"], meeting["booking"]) for meeting in meetings] == [
        (None, None, None),
        ("Talk", "Room 1", "public"),
    ]


@pytest.mark.usefixtures("private")
@pytest.mark.parametrize("service", RELAYING_SERVICES)
def test_query_ignores_only_a_booking_that_the_token_may_read(
    service: str, bot: str, api_request: APIRequest, system: dict[str, Service]
) -> None:
    assert api_request("PUT", "/bookings/public", bot, build_booking(ANN, hour=10)).status_code == 201

    def query(**params: str) -> Any:
        window = {"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T11:00:00Z"}
        return http_get(system[service], QUERY_PATHS[service], bot, attendees=ANN, **window, **params)

    assert query().json()["empty_reason"] == "no_availability"
    assert query(booking="public").json()["empty_reason"] is None
    assert_problem(query(booking="private"), 403, HIDDEN_ATTENDEE)
    assert_problem(query(booking="other"), 404, code="unknown-booking")


@pytest.mark.parametrize("fields", [{"invite": [BOB]}, {"reply_to": BOB}])
@pytest.mark.parametrize(("rule", "status"), [("everyone", 200), ("nobody", 403)])
def test_booking_does_not_reveal_the_new_email_of_a_hidden_user(
    fields: dict[str, Any],
    rule: str,
    status: int,
    *,
    bot: str,
    root: str,
    share: Any,
    api_request: APIRequest,
    settings: Any,
) -> None:
    settings.MAIL_URL = urlsplit("smtp://127.0.0.1:1")  # no worker runs, so nothing is sent
    robert = "robert@example.org"
    share(rule)
    assert api_request("PUT", "/bookings/talk", bot, build_booking(ANN, **fields)).status_code == 201
    assert api_request("GET", "/bookings/talk", bot).status_code == 200  # like any address of a guest

    assert call("change_email", BOB, robert).code == 0

    assert api_request("GET", "/bookings/talk", bot).status_code == status
    assert (robert in api_request("GET", f"/bookings?attendees={ANN}", bot).text) == (status == 200)
    assert api_request("PUT", "/bookings/talk", root, build_booking(ANN)).status_code == 200
    assert api_request("GET", "/bookings/talk", bot).status_code == 200


def test_scope_does_not_reach_polls(bot: str, bob: str, api_request: APIRequest) -> None:
    lunch = {"title": "Lunch", "place": "Cafe", "timezone": "UTC", "dates": ["2030-01-07"], "start": "09:00"}
    poll = api_request("POST", "/events", bob, lunch | {"end": "12:00"}).json()
    slot = {"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}
    assert api_request("PUT", f"/events/{poll['id']}/people/Bob", bob, {"email": BOB}).status_code == 201
    assert api_request("PUT", f"/events/{poll['id']}/slot", bob, slot).status_code == 200

    [listed] = api_request("GET", f"/users/{BOB}/meetings", bot).json()["results"]

    assert [listed[field] for field in ("title", "place", "booking", "url")] == [None] * 4
    assert listed["start"] == "2030-01-07T09:00:00+00:00"
    for method, body in (("GET", None), ("DELETE", None)):
        assert_problem(api_request(method, f"/bookings/{poll['id']}", bot, body), 404)
    assert_problem(api_request("PUT", "/bookings/talk", bot, build_booking(BOB, booking=poll["id"])), 404)
    assert api_request("DELETE", f"/events/{poll['id']}", bot).status_code in (401, 403)
    assert api_request("PUT", f"/events/{poll['id']}/people/Ann", bot, {"email": ANN}).status_code in (401, 403)


def test_use_of_the_scope_is_in_the_audit_log(
    bot: str, api_request: APIRequest, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.INFO)

    api_request("PUT", "/bookings/talk", bot, build_booking(ANN))
    api_request("GET", f"/users/{ANN}/meetings", bot)

    assert [record.getMessage().split()[:3] for record in caplog.records if record.name == "audit"] == [
        ["PUT", "/bookings/<str:booking_id>", "201"],
        ["GET", "/users/<path:email>/meetings", "200"],
    ]


def test_reason_for_a_conflict_is_shown_only_while_the_user_shares(bot, share, api_request):
    assert api_request("PUT", "/bookings/talk", bot, build_booking(BOB)).status_code == 201

    visible = api_request("PUT", "/bookings/other", bot, build_booking(BOB))
    share("nobody")
    hidden = api_request("PUT", "/bookings/other", bot, build_booking(BOB))

    assert assert_problem(visible, 409, code="not-free")["because"] == {BOB: "calendar"}
    assert "because" not in assert_problem(hidden, 404, code="unknown-attendees")


@pytest.mark.usefixtures("private")
def test_list_of_everyone_needs_to_read_users_and_omits_hidden_ones(
    bot: str, root: str, create_token: CreateToken, api_request: APIRequest
) -> None:
    assert api_request("PUT", "/bookings/talk", bot, build_booking(ANN, hour=10)).status_code == 201
    desk = create_token(BOT, "bookings", "freebusy:read:all", "users:read")

    def list_ids(token: str) -> list[str]:
        return [item["id"] for item in api_request("GET", "/bookings?conflicts=true", token).json()["results"]]

    assert (list_ids(desk), list_ids(root)) == (["talk"], ["private", "talk"])
    assert_problem(api_request("GET", "/bookings", bot), 403, "This needs a token with the scope users:read")
    without_availability = create_token(BOT, "bookings", "users:read")
    assert_problem(api_request("GET", "/bookings", without_availability), 403, "This needs a token with the scope free")


def test_conflicts_reveal_nothing_about_a_booking_with_a_hidden_attendee(
    bot: str, ann: str, root: str, share: Callable[..., None], create_user: Callable[..., None], api_request: APIRequest
) -> None:
    create_user(NOBODY)
    assert api_request("PUT", "/bookings/talk", bot, build_booking(ANN, BOB, NOBODY, if_free=False)).status_code == 201
    share("nobody")
    for email in (ANN, BOB):
        api_request("PUT", f"/users/{email}/overrides/2030-01-07", root, {"intervals": []})
    assert api_request("DELETE", f"/users/{NOBODY}", root).status_code == 204

    def list_conflicts(token: str) -> list[tuple[str | None, str]]:
        [item] = api_request("GET", f"/users/{ANN}/meetings?conflicts=true", token).json()["results"]
        return [(conflict["email"], conflict["because"]) for conflict in item["conflicts"]]

    assert list_conflicts(bot) == [(ANN, "date")]
    assert list_conflicts(ann) == [(ANN, "date"), (None, "deleted_attendee")]


@pytest.mark.parametrize("attendees", [(ANN,), (BOB,), (ANN, BOB)], ids=["visible", "hidden", "both"])
def test_list_of_everyone_needs_no_lookup_for_each_booking(
    bot: str, root: str, share: Callable[..., None], create_token: CreateToken, api_request: APIRequest, attendees: Any
) -> None:
    desk = create_token(BOT, "bookings", "freebusy:read:all", "users:read")
    share("nobody")
    counts = []
    for hours in (range(2), range(2, 12)):
        for hour in hours:
            booking = build_booking(*attendees, hour=hour, if_free=False)
            assert api_request("PUT", f"/bookings/talk-{hour}", root, booking).status_code == 201
        api_request("GET", "/me", desk)  # the first use of a token is recorded
        before = count_round_trips()
        listed = api_request("GET", "/bookings", desk).json()["results"]
        counts.append(count_round_trips() - before)

    assert len(listed) == (0 if BOB in attendees else 12)
    assert counts[0] == counts[1]


def test_list_says_that_it_omits_a_booking_of_a_visible_user(
    bot: str, root: str, create_token: CreateToken, api_request: APIRequest, share: Callable[..., None]
) -> None:
    desk = create_token(BOT, "bookings", "freebusy:read:all", "users:read")
    api_request("PUT", "/bookings/alone", bot, build_booking(BOB))
    api_request("PUT", "/bookings/both", bot, build_booking(ANN, BOB, hour=10))
    share("nobody")

    def is_unlisted(token: str, query: str = "") -> bool:
        return api_request("GET", f"/bookings?{query}", token).json()["unlisted"]

    assert (is_unlisted(desk), is_unlisted(bot, f"attendees={ANN}"), is_unlisted(root)) == (True, True, False)
    assert not is_unlisted(desk, "end=2030-01-07T10:00Z"), "a meeting of hidden users alone stays unknown"


def test_only_the_owner_of_a_series_can_replace_its_dates(
    bot: str, create_token: CreateToken, api_request: APIRequest
) -> None:
    series = build_booking(ANN, repeat="weekly", until="2030-01-14", timezone="UTC")
    api_request("PUT", "/bookings/series", bot, series)
    other = create_token(BOB, "bookings", "freebusy:read:all")
    replacement = build_booking(ANN, hour=10, booking="series", replaces="2030-01-07")

    assert_problem(api_request("PUT", "/bookings/moved", other, replacement), 403, "Another user has made")
    assert api_request("PUT", "/bookings/moved", bot, replacement).status_code == 201
