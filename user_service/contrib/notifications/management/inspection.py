"""The receiver with which `show_event` lists the recipients of an event."""

from dataclasses import asdict
from datetime import UTC, datetime
from typing import Any

from user_service.contrib.meetings.formatting import format_utc
from user_service.contrib.meetings.models import EventAggregate
from user_service.contrib.notifications.models import Delivery
from user_service.contrib.notifications.services import deliveries
from user_service.management.inspection import EMPTY_CELL, Section

_COLUMNS = ("email", "name", "status", "at", "retry_at", "reply")


def build_recipient_section(*, aggregate: EventAggregate, **kwargs: Any) -> Section:
    records = [_serialize(delivery) for delivery in deliveries.get_deliveries(aggregate)]
    rows = [[record[column] or EMPTY_CELL for column in _COLUMNS] for record in records]
    return Section("recipients", records, _COLUMNS, rows)


def _serialize(delivery: Delivery) -> dict[str, Any]:
    return {**asdict(delivery), "at": _format_time(delivery.at), "retry_at": _format_time(delivery.retry_at)}


def _format_time(timestamp: int | None) -> str | None:
    return None if timestamp is None else format_utc(datetime.fromtimestamp(timestamp, UTC))
