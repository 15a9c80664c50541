"""Hooks for Schemathesis: valid requests also follow the rules that JSON Schema cannot express."""

import base64
import re
from datetime import UTC, date, datetime, timedelta
from typing import Any
from urllib.parse import unquote

import requests
import schemathesis
from schemathesis import Case, GenerationMode, HookContext

from common.domain import timezones, week, window

MAX_EMAILS_IN_QUERY = 50
_DATE_TIME_PATTERN = (
    "^20[2-9][0-9]-(0[1-9]|1[0-2])-(0[1-9]|1[0-9]|2[0-8])"
    "(T([01][0-9]|2[0-3]):[0-5][0-9](:[0-5][0-9])?(Z|[+-](0[0-9]|1[0-2]):[0-5][0-9]))?$"
)
_ROW_SCHEMA = {"type": "array", "minItems": 24, "maxItems": 24, "items": {"enum": [0, 1]}}
# Mutually exclusive fields, and the components that require exactly one of them.
_ONE_OF = {
    ("attendees", "event"): ("CommonQuestion", "Question", "SegmentsQuestion", "SuggestionRequest"),
    ("date", "day"): ("AnswerInterval", "DayHours"),
    ("dates", "weekdays"): ("NewEvent",),
    ("grid", "intervals"): ("NewAvailability",),
    ("row", "intervals"): ("NewOverride", "NewOverrides"),
}
_ANSWER_RULES = {
    "oneOf": [{"required": ["intervals"]}, {"required": ["email"]}, {"required": ["name"], "maxProperties": 1}],
    "dependentRequired": {"timezone": ["intervals"]},
}
_CONTROL_CHARACTER = re.compile(r"[\x00-\x1f\x7f-\x9f]")
_TIME_OF_DAY = re.compile(r"\d\d:\d\d")
LUNCH: dict[str, Any] = {
    "title": "Lunch",
    "timezone": "UTC",
    "dates": ["2030-01-08"],
    "start": "11:00",
    "end": "15:00",
}


@schemathesis.hook
def before_load_schema(context: HookContext, raw_schema: dict[str, Any]) -> None:
    """Add the constraints that the published schemas only describe in prose.

    They are left out there because many client generators do not support them.
    """
    schemas = raw_schema["components"]["schemas"]
    for schema in schemas.values():
        if "properties" in schema:  # only the responses of a later release may have other fields
            schema["additionalProperties"] = False
    # Only a sample, because fuzzing all time zones would take too long.
    schemas["TimeZone"]["enum"] = ["UTC", *sorted(timezones.get_timezone_names())[::50]]
    schemas["Moment"]["pattern"] = _DATE_TIME_PATTERN
    schemas.get("NewAnswer", {}).update(_ANSWER_RULES)
    for fields, names in _ONE_OF.items():
        for name in schemas.keys() & {*names}:
            schemas[name]["oneOf"] = [{"required": [field]} for field in fields]
    _add_grid_constraints(raw_schema)


def _add_grid_constraints(node: Any) -> None:
    """Recursively constrain each `grid` to 7 rows, and each `row` to 24 cells of 0 or 1."""
    if isinstance(node, list):
        for child in node:
            _add_grid_constraints(child)
    if not isinstance(node, dict):
        return
    for name, child in node.items():
        _add_grid_constraints(child)
        if not isinstance(child, dict):
            continue  # an example value, not a schema
        if name == "row":
            child.update(_ROW_SCHEMA)
        if name == "grid":
            child.update({"minItems": 7, "maxItems": 7, "items": _ROW_SCHEMA})


@schemathesis.hook
def before_call(context: HookContext, case: Case[Any], kwargs: dict[str, Any]) -> None:
    """Adjust a request that matches the schema so that it also passes the other validation rules."""
    if case.meta is None or case.meta.generation.mode is not GenerationMode.POSITIVE:
        return
    if "/events" in case.path:
        _fix_event(case)
    if "/bookings" in case.path and isinstance(case.body, dict):
        _fix_booking(case.body)
    # The stateful phase expects deleted users to stay deleted.
    if "email" in case.path_parameters and case.meta.phase.name != "stateful":
        _restore_user(case)
    if case.path.endswith("/busy"):
        case.query.pop("start", None)  # the default end is in 732 days
    if "/calendars/" in case.path and case.media_type == "application/json":
        case.query.clear()  # these options are for a file as the body
    for values in (case.query, case.body, case.path_parameters):
        if isinstance(values, dict):
            values.update(_fix_strings(values))
            _fix_dates(values)
            _fix_window(values)
            _fix_date_range(values)
            _fix_calendar(values)
            _fix_attendees(values)
            _fix_booking_in_query(values)
            _fix_intervals(values)
            if b"\0" in base64.urlsafe_b64decode(str(values.get("cursor", ""))):
                values["cursor"] = "YQ=="  # "a" in Base64; a cursor must not contain NUL


def _fix_strings(value: Any) -> Any:
    """Replace strings that have no letter or digit, or that contain control characters."""
    if isinstance(value, dict):
        return {name: _fix_strings(child) for name, child in value.items()}
    if isinstance(value, list):
        return [_fix_strings(child) for child in value]
    if not isinstance(value, str) or (any(map(str.isalnum, value)) and not _CONTROL_CHARACTER.search(unquote(value))):
        return value
    return "Text"


def _restore_user(case: Case[Any]) -> None:
    """Store the user of the path and the calendar or override that the request needs. They may have been deleted."""
    user = {"email": unquote(case.path_parameters["email"]), "name": "Someone"}
    url = f"{str(case.operation.base_url).rstrip('/')}/users"
    requests.post(url, json=user, timeout=30)
    if "name" in case.path_parameters and case.method != "PUT":
        calendar = f"{url}/{case.path_parameters['email']}/calendars/{case.path_parameters['name']}"
        requests.put(calendar, json={"kind": "busy", "intervals": []}, timeout=30)
    if case.method == "DELETE" and "date" in case.path_parameters:
        _fix_dates(case.path_parameters)
        override = f"{url}/{case.path_parameters['email']}/overrides/{case.path_parameters['date']}"
        requests.put(override, json={"intervals": []}, timeout=30)


def _fix_event(case: Case[Any]) -> None:
    """Use an existing event, the organizer's key, and only fields that fit this event."""
    url = str(case.operation.base_url).rstrip("/")
    event = requests.post(f"{url}/events", json=LUNCH, timeout=30).json()
    requests.put(f"{url}/events/{event['id']}/people/Ben", json={"intervals": []}, timeout=30)
    if "event_id" in case.path_parameters:
        case.path_parameters["event_id"] = event["id"]
        case.headers["Authorization"] = f"Bearer {event['key']}"
        if case.method != "PUT" and "name" in case.path_parameters:
            case.path_parameters["name"] = "Ben"
    if isinstance(case.body, dict):
        _fix_event_body(case.body)
        if "event" in case.body:
            case.body = {"event": event["id"]}
        if case.path.endswith("/changes"):
            case.body = {"events": {event["id"]: 0}}
        if case.path.endswith("/slot"):  # participants and series depend on the event
            if_free = {"if_free": True} if "if_free" in case.body else {}
            case.body = {"start": "2030-01-08T12:00:00Z", "end": "2030-01-08T13:00:00Z"} | if_free


def _fix_booking(body: dict[str, Any]) -> None:
    """Book a future time, once or as a whole series, even if users are busy. The fuzzed service sends no email."""
    body |= {"start": "2030-01-08T12:00:00Z", "end": "2030-01-08T13:00:00Z", "if_free": False}
    if {"repeat", "until", "skipped"} & body.keys():
        body |= {"repeat": "weekly", "until": "2030-01-22", "skipped": ["2030-01-15"]}
    for name in ("booking", "replaces", "invite"):
        body.pop(name, None)


def _fix_event_body(body: dict[str, Any]) -> None:
    """Use only times that an event like LUNCH has."""
    if "dates" in body:
        body.pop("weekdays", None)
    body |= {name: LUNCH[name] for name in ("dates", "start", "end") if name in body}
    for name in ("required_people", "other_hours", "closes_at"):
        body.pop(name, None)
    if "email" in body:
        body.pop("timezone", None)
    for interval in body.get("intervals", []):
        interval.pop("day", None)
        interval["date"] = LUNCH["dates"][0]


def _fix_window(values: dict[str, Any]) -> None:
    """Replace windows that are too long, end before they start, or lie outside the supported years."""
    bounds = [values.get(name, "") for name in ("start", "end")]
    if not all(isinstance(bound, str) and not _TIME_OF_DAY.fullmatch(bound) for bound in bounds):
        return
    try:
        start, end = (
            window.parse_date_or_datetime(values[name]) if name in values else None for name in ("start", "end")
        )
        window.resolve(
            start, end, timezones.get_timezone(values.get("timezone", timezones.DEFAULT_TIMEZONE)), datetime.now(UTC)
        )
    except ValueError:
        values |= {"start": "2030-01-07", "end": "2030-01-14T12:00:00+05:45"}


def _fix_dates(values: dict[str, Any]) -> None:
    """Move dates to a supported year. 2032 has a 29 February."""
    for name in ("date", "from", "to"):
        if isinstance(values.get(name), str):
            values[name] = f"2032{values[name][4:]}"
    if isinstance(values.get("dates"), list):
        values["dates"] = [f"2032{day[4:]}" for day in values["dates"]]


def _fix_date_range(values: dict[str, Any]) -> None:
    """Put the dates in order, less than a year apart, and let `days` match the first."""
    if {"from", "to"} <= values.keys():
        first, last = sorted(map(date.fromisoformat, (values["from"], values["to"])))
        values |= {"from": first.isoformat(), "to": min(last, first + timedelta(days=300)).isoformat()}
    if "from" in values and isinstance(values.get("days"), list):
        values["days"][0] = week.DAYS[date.fromisoformat(values["from"]).weekday()]


def _fix_calendar(values: dict[str, Any]) -> None:
    """Send the fields of the calendar's kind. Use `busy` for the kinds that need a file or an OAuth app."""
    intervals = [{"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}]
    # The worker looks up these hosts. `.invalid` never exists (RFC 6761).
    fields: dict[str, dict[str, Any]] = {
        "busy": {"intervals": intervals},
        "feed": {"url": "https://calendar.invalid/a.ics"},
        "caldav": {"url": "https://calendar.invalid/", "username": "ann", "password": "secret"},
    }
    fields["upload"] = fields["google"] = fields["microsoft"] = fields["busy"] | {"kind": "busy"}
    if str(values.get("kind", "")).lower() in fields:
        common_fields = {name: values[name] for name in ("kind", "tentative") if name in values}
        values.clear()
        values |= common_fields | fields[str(common_fields["kind"]).lower()]


def _fix_booking_in_query(values: dict[str, Any]) -> None:
    """Remove the booking from a query about an event, which has its own participants. Make `replaces` a date."""
    if "event" in values:
        values.pop("booking", None)
    if "replaces" in values:
        values["replaces"] = "2030-01-07"


def _fix_attendees(values: dict[str, Any]) -> None:
    """Limit the number of attendees and the quorum, and make an attendee the organizer."""
    values.pop("first_meeting", None)  # it must be the start of a series that the query finds
    for name in ("attendees", "optional_attendees", "email"):
        if isinstance(values.get(name), list):
            values[name] = values[name][: MAX_EMAILS_IN_QUERY // 2]
    if "attendees" not in values:
        for name in ("optional_attendees", "organizer", "pools", "buffer"):  # an event has its own participants
            values.pop(name, None)
        return
    values.pop("event", None)
    if "pools" in values:  # an attendee cannot fill two pools
        is_text = not isinstance(values["pools"], list) or any(isinstance(pool, str) for pool in values["pools"])
        pools = ["pool@example.org"] if is_text else [{"attendees": ["pool@example.org"]}]
        values["pools"] = pools if values["pools"] and "repeat" not in values else []
    if "repeat" in values:
        values.setdefault("timezone", "UTC")
        for name in ("prefer", "seed", "stretches"):
            values.pop(name, None)
    if "min_attendees" in values:
        # In a query string, the value is a string.
        values["min_attendees"] = min(int(values["min_attendees"]), len(set(values["attendees"])))
    if "organizer" in values:
        values["organizer"] = values["attendees"][0]


def _fix_intervals(values: dict[str, Any]) -> None:
    """Make the intervals of weekly availability end after they start."""
    for interval in values.get("availability", values).get("intervals", []):
        interval["start"], interval["end"] = sorted([interval["start"], interval["end"]])
        if interval["start"] == interval["end"]:
            interval["end"] = "24:00"
