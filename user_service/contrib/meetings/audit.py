"""How the audit log names events and bookings."""

import hashlib
import re

from common.api.fields import BOOKING_ID_PATTERN, to_event_id
from common.monitoring.audit import AuditObject
from user_service.contrib.meetings.models import Event

_DIGEST_LENGTH = 12


def identify_event(event: Event) -> AuditObject:
    """Identify an API booking by its id, and any other event by a digest."""
    return identify_booking_id(event.booking_id) if event.booking_id else identify_event_id(event.id)


def identify_event_id(event_id: str) -> AuditObject:
    """Identify an event by a digest, because its id is a credential. A moved date counts as its series."""
    return AuditObject("event", hashlib.sha256(to_event_id(event_id).encode()).hexdigest()[:_DIGEST_LENGTH])


def identify_booking_id(booking_id: str) -> AuditObject:
    """Identify an API booking. A malformed id is omitted, because a line break in it could forge a line."""
    return AuditObject("booking", booking_id if re.fullmatch(BOOKING_ID_PATTERN, booking_id) else "")
