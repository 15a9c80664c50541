"""Public URLs."""

from urllib.parse import quote

from django.http import HttpRequest

from common.ical import files as ical
from user_service.contrib.meetings.links import build_public_url
from user_service.models import User


def build_feed_url(request: HttpRequest, user: User) -> str:
    """Return the secret URL of a user's booking feed, or "" if they have none."""
    if not user.feed_secret:
        return ""
    path = f"/users/{quote(user.email, safe='@')}/bookings/{user.feed_secret}?format={ical.FORMAT}"
    return build_public_url(request, path)
