"""Add the answers that 1.26 and older have stored to the index of their users' polls."""

import logging
from collections.abc import Callable
from typing import Any

from user_service.contrib.meetings import store
from user_service.contrib.meetings.audit import identify_event_id
from user_service.contrib.meetings.identifiers import BOOKING_ID_PREFIX
from user_service.contrib.meetings.services.ownership import get_existing_owners

_OWNER_KEYS = ("user_id", "owner")  # of a stored participant

logger = logging.getLogger(__name__)


def index_answers(should_continue: Callable[[], bool], **kwargs: Any) -> None:
    for page in store.iter_id_pages():
        if not should_continue():
            return
        event_ids = [event_id for event_id in page if not event_id.startswith(BOOKING_ID_PREFIX)]
        for event_id in store.find_containing(event_ids, _OWNER_KEYS):
            try:
                aggregate = store.get_or_none(event_id)
            except LookupError, TypeError, ValueError:  # one damaged record must not stop the others
                logger.exception("Could not read %s.", identify_event_id(event_id))
                continue
            if aggregate and aggregate.event.rules.takes_answers:
                for owner in get_existing_owners(aggregate):
                    store.add_user_poll(owner.id, aggregate.event)
