"""No input to the endpoints and pages of events causes a 500."""

import json
from typing import Any
from urllib.parse import quote

import pytest
from hypothesis import Phase, given, settings
from hypothesis import strategies as st
from rest_framework.test import APIClient

from common.contrib.pages.cookies import TIMEZONE_COOKIE
from common.domain.week import DAYS
from tests.support.pages.parsing import BROWSER
from user_service.contrib.pages.cookies import KEY_COOKIE

Values = st.SearchStrategy[Any]


def one_word_of(*words: str) -> Values:
    """Return one of the words in these texts."""
    return st.sampled_from(" ".join(words).split())


EXTREME_DATES = one_word_of("0001-01-01 1969-12-31 2030-02-30 2101-01-01 9999-12-31 10000-01-01")
TIMES_OF_DAY = one_word_of("T00:00:00Z T12:30:00+14:00 T23:59:59.999-23:59 T24:00:00Z T02:30+01:00 T00:00:60Z T12:00")
INVALID_VALUES = st.one_of(
    st.sampled_from([None, "", 0, -1, 1e300, True, [], {}, "\ud800", "\x00", "x" * 300, "٢", ["a"], {"a": 1}]),
    EXTREME_DATES,
    st.lists(EXTREME_DATES, max_size=2),
    st.builds(str.__add__, EXTREME_DATES, TIMES_OF_DAY),
)
TIMES = one_word_of("00:00 00:15 02:00 03:00 09:00 17:30 23:45 24:00")
ZONES = one_word_of(
    "UTC Europe/Berlin Arctic/Longyearbyen Pacific/Apia Pacific/Kiritimati Etc/GMT+12 Antarctica/Troll",
    "Australia/Lord_Howe Asia/Kathmandu Africa/Monrovia America/Sao_Paulo",
)
NAMES = st.sampled_from(["Ann", "ann", "Ben", "..", ".", "a/b", "100%", "key", "An\u200bn", "李", " ", "x" * 101])
# Some weekdays, dates on which DST or the year changes, and the last date of all.
EVENT_DAYS = [
    *(["monday"], ["sunday", "monday"], ["2030-01-08"], ["2030-03-30", "2030-03-31"], ["2030-10-27"]),
    *(["2030-12-31", "2031-01-01"], ["2100-12-31"]),
]


def mostly_valid(fields: dict[str, Values], **optional: Values) -> Values:
    """Return an object with these fields, and some of the optional ones. One field may be nonsense."""
    mistakes = st.one_of(
        st.just({}), st.dictionaries(st.sampled_from([*fields, *optional]), INVALID_VALUES, max_size=1)
    )
    return st.builds(lambda valid, mistake: valid | mistake, st.fixed_dictionaries(fields, optional=optional), mistakes)


NEW_EVENT_FIELDS = ("title", "kind", "dates", "weekdays", "start", "end", "timezone", "duration", "min_attendees")


class Inputs:
    """Hypothesis strategies for requests to an event on these days."""

    def __init__(self, days: list[str]) -> None:
        kind = "weekdays" if days[0] in DAYS else "dates"
        day = st.sampled_from(days)
        day_field = "date" if kind == "dates" else "day"
        hours = {"start": TIMES, "end": TIMES, day_field: day}
        moments = st.builds(str.__add__, day if kind == "dates" else st.just("2030-01-07"), TIMES_OF_DAY)
        fields = {"title": st.just("Lunch"), "timezone": ZONES, "start": TIMES, "end": TIMES}
        optional = {
            "duration": st.sampled_from([1, 60, 1440]),
            "min_attendees": st.sampled_from([1, 250]),
            "closes_at": moments,
            "other_hours": st.lists(mostly_valid(hours), max_size=2),
        }
        others = {"dates": st.lists(EXTREME_DATES, max_size=2), "weekdays": st.lists(one_word_of(*DAYS), min_size=1)}
        required = st.lists(NAMES, max_size=2)
        self.event = mostly_valid(fields | {kind: st.just(days)}, **optional)
        self.changes = mostly_valid({}, **fields, **optional, **others, required_people=required)
        self.response = st.one_of(
            mostly_valid(
                {"intervals": st.lists(mostly_valid(hours, if_needed=st.booleans()), max_size=3)},
                timezone=ZONES,
                name=NAMES,
            ),
            mostly_valid({"email": st.just("ann@example.org")}, name=NAMES),
        )
        self.slot = mostly_valid({"start": moments, "end": moments}, if_free=st.one_of(st.just(True), required))
        self.query = mostly_valid({}, start=moments, end=moments, timezone=ZONES, run_over=st.just(1440))
        cells = st.builds(
            "{}.{}{}".format,
            st.one_of(day, EXTREME_DATES),
            one_word_of("00 09 23 24 -1 ٣"),
            one_word_of("/15 /15/3 /16 /"),
        )
        self.answer_form = st.fixed_dictionaries(
            {"name": NAMES, "timezone": ZONES, "before": NAMES, "free": st.lists(cells, max_size=3)}
        )
        begin = st.builds(str.__add__, st.one_of(day, EXTREME_DATES), one_word_of("T00:00 T23:59 T02:30:00Z T9 x"))
        slots = st.builds("{}/{}".format, moments, moments)
        self.slot_form = st.fixed_dictionaries({"timezone": ZONES}, optional={"begin": begin, "slot": slots})


class Visitor:
    """Sends requests, and fails if a response is a 500."""

    def __init__(self, client: APIClient) -> None:
        self.client = client

    def request_api(self, method: str, path: str, body: Any = None, key: str = "") -> Any:
        """Send an API request."""
        text = json.dumps(body) if body is not None else ""
        headers = {"Authorization": f"Bearer {key}"} if key else {}
        return self.check(self.client.generic(method, path, text, "application/json", headers=headers), body)

    def open(self, path: str, key: str, zone: str, form: dict[str, Any] | None = None) -> None:
        """Open a page, or send its form."""
        self.client.cookies[KEY_COOKIE], self.client.cookies[TIMEZONE_COOKIE] = key, zone
        headers = {"Accept": BROWSER}
        if form is None:
            self.check(self.client.get(path, headers=headers), None)
        else:
            self.check(self.client.post(path, form, headers=headers), form)
        self.client.cookies.clear()

    def check(self, response: Any, body: Any) -> Any:
        """Fail if the response is a 500."""
        request = response.request
        assert response.status_code < 500, (request["REQUEST_METHOD"], request["PATH_INFO"], body, response.content)
        return response


@pytest.fixture(scope="module")
def visitor() -> Visitor:
    return Visitor(APIClient(raise_request_exception=False))


@pytest.mark.long
# Each example is 25 requests, so looking for a smaller one would take minutes.
@settings(phases=[Phase.explicit, Phase.reuse, Phase.generate])
@given(st.sampled_from(EVENT_DAYS), st.data())
def test_no_input_causes_a_500(visitor: Visitor, days: list[str], data: st.DataObject) -> None:
    inputs = Inputs(days)
    visitor.request_api("POST", "/users", {"email": "ann@example.org", "name": "Ann", "timezone": "Pacific/Apia"})
    created = visitor.request_api("POST", "/events", data.draw(inputs.event))
    if created.status_code != 201:
        return
    path, key = created["Location"], created.json()["key"]
    page = path.replace("events", "event")
    for _ in range(2):
        name, tz = quote(data.draw(NAMES), safe=""), data.draw(ZONES)
        visitor.request_api("PUT", f"{path}/people/{name}", data.draw(inputs.response), key)
        visitor.open(page, key, tz, data.draw(inputs.answer_form))
        visitor.request_api("PATCH", path, data.draw(inputs.changes), key)
        visitor.request_api("PUT", f"{path}/slot", data.draw(inputs.slot), key)
        visitor.open(f"{page}/slot", key, tz, data.draw(inputs.slot_form))
        visitor.request_api("POST", "/events/query", data.draw(inputs.query) | {"event": path.removeprefix("/events/")})
        visitor.open(page, key, tz)
        for url in (f"{path}?format=ics", path, f"{path}/people/{name}"):
            visitor.request_api("GET", url, key=key)
        visitor.request_api("DELETE", f"{path}/slot", key=key)
    visitor.request_api("DELETE", f"{path}/people/{name}", key=key)
    visitor.request_api("DELETE", path, key=key)


@pytest.mark.long
@given(
    st.fixed_dictionaries({}, optional=dict.fromkeys(NEW_EVENT_FIELDS, st.one_of(TIMES, EXTREME_DATES, ZONES, NAMES)))
)
def test_no_new_event_form_causes_a_500(visitor: Visitor, form: Any) -> None:
    visitor.open("/event/new", "", "", form)


@pytest.mark.parametrize("event", ["x", "{07}", "%00", "%F0%9F%8D%95", "a%0Ab", "..0", "x" * 10_000])
def test_malformed_id_is_an_unknown_event(visitor: Visitor, event: str) -> None:
    for path in (f"/events/{event}", f"/events/{event}/slot", f"/events/{event}/people/Ann", f"/event/{event}"):
        for method in ("GET", "PUT", "DELETE"):
            assert visitor.request_api(method, path, {}).status_code in {400, 401, 403, 404, 405}
