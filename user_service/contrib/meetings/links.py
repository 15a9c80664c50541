"""Public URLs."""

from django.conf import settings
from django.http import HttpRequest

from common.web.links import get_public_url
from user_service.contrib.meetings.models import Event

_LOCAL_URL = "http://localhost:8001"  # where `make run` starts user-service


def build_event_url(event: Event, request: HttpRequest | None = None) -> str:
    """Return the URL of the event's page."""
    return build_public_url(request, f"/event/{event.id}")


def build_public_url(request: HttpRequest | None, path: str) -> str:
    """Return the absolute URL of a path. With neither a request nor a configured public URL, it is on localhost."""
    if request is None:
        return f"{settings.PUBLIC_URLS['user-service'] or _LOCAL_URL}{path}"
    public_url = get_public_url(request, "user-service")
    return f"{public_url}{path}" if public_url else request.build_absolute_uri(path)
