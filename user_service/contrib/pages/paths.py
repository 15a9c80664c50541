"""Paths of the pages, for links, redirects and cookies."""

from datetime import date
from urllib.parse import quote, urlencode

from django.http import HttpRequest

from common.web.links import NEXT_PARAM


def event_path(event_id: str) -> str:
    return f"/event/{event_id}"


def get_answer_params(request: HttpRequest) -> dict[str, str]:
    """Return the parameters that select whose answer an event's page edits. Links back to that page need them."""
    return {name: request.GET.get(name, "") for name in ("person", "new") if name in request.GET}


def answer_path(request: HttpRequest, event_id: str) -> str:
    """Return the path of an event's page, with the answer that this request is about."""
    query = urlencode(get_answer_params(request))
    return f"{event_path(event_id)}?{query}" if query else event_path(event_id)


def series_date_path(event_id: str, day: date) -> str:
    """Return the path of an event's page, with the row of this date expanded and in view."""
    return f"{event_path(event_id)}?date={day}#date-{day}"


def week_path(email: str, next_url: str = "") -> str:
    """Return the path of a user's weekly availability. Saving it redirects to `next_url`.

    Unlike `reverse()`, this escapes a slash in the email, because browsers drop `/./` from a path.
    """
    path = f"/week/{quote(email, safe='@')}"
    return f"{path}?{urlencode({NEXT_PARAM: next_url})}" if next_url else path


def calendars_path(email: str) -> str:
    return f"{week_path(email)}/calendars"


def overrides_path(email: str) -> str:
    return f"{week_path(email)}/dates"


def build_navigation_context(email: str) -> dict[str, str]:
    """Return the context with which a user's pages link to each other and to *Find a time*."""
    return {"email": email, "week_path": week_path(email), "query_string": urlencode({"attendees": email})}
