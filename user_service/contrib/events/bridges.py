"""BRIDGE: old entry points, until the pages and notifications use the new ones."""

from typing import Any

from user_service.contrib.events.ical import build_meeting, build_meeting_calendar
from user_service.contrib.events.models import EventAggregate, Meeting, Recurrence, ResponseInput
from user_service.contrib.events.serializers.events import EventCreateSerializer, EventUpdateSerializer
from user_service.contrib.events.services.events import create_event, update_event
from user_service.contrib.events.services.participants import SavedResponse, add_participant, save_own_response

SavedResponse.answer = property(lambda self: self.participant)  # type: ignore[attr-defined]


# BRIDGE: use EventInput.to_event() or models.apply_changes() instead
def normalize(values: Any) -> dict[str, Any]:
    fields = EventUpdateSerializer().to_model_values(values)
    fields.pop("required_people", None)
    if "dates" in fields or "weekdays" in fields:
        return {"dates": (), "weekdays": ()} | fields
    return fields


# BRIDGE: use services.events.create_event(EventCreateSerializer.save()) instead
def create_event_from_fields(fields: Any) -> tuple[EventAggregate, str]:
    return create_event(EventCreateSerializer().create(fields))


# BRIDGE: use services.events.update_event(event_id, EventUpdateSerializer.save(), credentials) instead
def update_event_from_fields(event_id: str, changes: Any, credentials: Any) -> EventAggregate:
    return update_event(event_id, EventUpdateSerializer().create(changes), credentials)


# BRIDGE: use save_own_response or add_participant, with a ResponseInput instead
def save_form(event_id: str, name: str, fields: Any, credentials: Any, *, before: str | None) -> SavedResponse:
    names = {"asked": "shown_hours", "asked_in": "shown_timezone"}
    response = ResponseInput(**{names.get(key) or key: value for key, value in fields.items()}) if fields else None
    if before is None:
        return add_participant(event_id, name, response, credentials)
    return save_own_response(event_id, name, response, credentials, before)


# BRIDGE: use ical.build_meeting instead
def find_notice(aggregate: EventAggregate) -> Any:
    from user_service.contrib.events.notice import Notice  # noqa: PLC0415

    meeting = build_meeting(aggregate)
    rule = meeting.recurrence
    series = [rule.repeat, rule.timezone, list(rule.starts)] if rule else None
    return Notice(
        meeting.uid,
        meeting.start,
        meeting.end,
        meeting.title,
        meeting.place,
        series,
        sequence=meeting.sequence,
        at=meeting.changed_at,
        link=meeting.description,
        day_in=meeting.all_day_timezone,
    )


# BRIDGE: use ical.build_meeting_calendar instead
def write_meeting(notice: Any) -> Any:
    recurrence = Recurrence(notice.series[0], notice.series[1], tuple(notice.series[2])) if notice.series else None
    return build_meeting_calendar(
        Meeting(
            uid=notice.uid,
            start=notice.start,
            end=notice.end,
            title=notice.title,
            place=notice.place,
            recurrence=recurrence,
            all_day_timezone=notice.day_in,
            description=notice.link,
            is_canceled=notice.is_canceled,
            sequence=notice.sequence,
            changed_at=notice.at,
        )
    )
