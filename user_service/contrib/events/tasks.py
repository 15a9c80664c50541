"""Background tasks that repair reservations. They are receivers of the worker's signals."""

from typing import Any

from user_service.contrib.events import store
from user_service.contrib.events.services.reservations import sync_reservations
from user_service.contrib.events.upgrades.reservations import release_orphaned
from user_service.models import User


def sync_stalled_reservations(**kwargs: Any) -> None:
    """Finish the reservation syncs that failed requests have left behind."""
    for event_id in store.get_stalled_event_ids():
        sync_reservations(event_id)


def move_all_day_reservations(user: User, **kwargs: Any) -> None:
    """Move a user's all-day reservations to the days of their new time zone.

    The old slots no longer match the event, so they count as orphaned, and the sync replaces them.
    """
    release_orphaned([user])
