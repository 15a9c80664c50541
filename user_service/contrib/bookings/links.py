"""The URLs of bookings and of their feeds."""

from functools import partial
from urllib.parse import quote, urlencode

from django.http import HttpRequest

from common.api.drafts import DRAFT_PARAM, Draft
from common.ical import files as ical
from user_service.contrib.meetings.links import build_public_url
from user_service.models import User

NEW_BOOKING_URL = f"/bookings?{DRAFT_PARAM}={Draft.NEW}"

encode_query = partial(urlencode, doseq=True, safe="/@")


def build_booking_path(booking_id: str) -> str:
    return f"/bookings/{quote(booking_id, safe='@')}"


def build_feed_url(request: HttpRequest, user: User) -> str:
    """Return the secret URL of a user's booking feed, or "" if they have none."""
    if not user.feed_secret:
        return ""
    path = f"/users/{quote(user.email, safe='@')}/bookings/{user.feed_secret}?format={ical.FORMAT}"
    return build_public_url(request, path)
