"""A user's feed of bookings."""

from dataclasses import replace
from hmac import compare_digest

from django.utils import timezone
from rest_framework.exceptions import NotFound

from common.domain.intervals import FOREVER
from common.domain.timezones import to_epoch_minutes
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.identifiers import generate_key
from user_service.contrib.meetings.models import RETENTION, EventAggregate
from user_service.contrib.meetings.services.reserved_time import get_reserved_events
from user_service.exceptions import UnknownUser
from user_service.store import users


def get_feed_bookings(email: str, secret: str) -> list[EventAggregate]:
    """Return a user's API bookings and page bookings, without the dates that the user declined.

    Raises:
        NotFound: There is no such user, or `secret` is not that of their feed.
    """
    try:
        user = users.get(email)
    except UnknownUser:
        user = None
    if user is None or not compare_digest(user.feed_secret.encode(), secret.encode()):
        raise NotFound("There is no such calendar. Its owner may have replaced the URL.")
    event_ids = get_reserved_events([user.email], to_epoch_minutes(timezone.now() - RETENTION), FOREVER)
    bookings = []
    for aggregate in event_store.get_many(list(event_ids)):
        event = aggregate.event_for_user(user.email, user.id)
        if event and event.slot and not event.rules.takes_answers:
            bookings.append(aggregate.with_event(event))
    return bookings


def renew_feed_secret(email: str, current_secret: str) -> None:
    """Give a user's feed a new secret, unless `current_secret` has already been replaced. Raise UnknownUser."""
    users.transform(
        email, lambda user: replace(user, feed_secret=generate_key()) if user.feed_secret == current_secret else user
    )
