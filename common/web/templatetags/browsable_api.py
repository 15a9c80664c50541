"""Filters and tags for the forms and links of the browsable API."""

import re
from dataclasses import dataclass
from http import HTTPStatus
from urllib.parse import quote, urlencode

from django import template
from django.http import HttpRequest, HttpResponse
from django.utils.html import escape, format_html
from django.utils.safestring import SafeString, mark_safe
from drf_spectacular.drainage import get_override
from rest_framework.serializers import Serializer
from rest_framework.utils.serializer_helpers import BoundField

from common.api.emails import is_valid_email
from common.api.fields import format_help_text
from common.web.links import get_service_url


@dataclass(frozen=True, slots=True)
class MainEndpoint:
    """One step from storing users to a suggestion. `role` completes a sentence that starts with the service's name."""

    label: str
    service: str
    path: str
    role: str


_USERS = MainEndpoint("Users", "user-service", "/users", "stores users and their availability in Redis")
_COMMON_TIME = MainEndpoint(
    "Common time",
    "availability-service",
    "/availability/common",
    "calls user-service, and computes when a group is free",
)
_SUGGESTIONS = MainEndpoint(
    "Suggestions", "suggestion-service", "/suggestions", "calls availability-service, and picks a slot"
)
# The parameters of common time that say who meets and when. They mean the same for suggestions.
_SHARED_PARAMETERS = (
    "attendees",
    "optional_attendees",
    "min_attendees",
    "event",
    "booking",
    "buffer",
    "start",
    "end",
    "timezone",
)
# The last string of a truncated response may have no closing quote.
_JSON_STRING = re.compile(r'("(?:[^"\\]|\\.)*+"?)')
_QUOTED_WORD = re.compile(r'"([^"\\\s]+)"')

register = template.Library()
register.filter("field_help", format_help_text)


@dataclass(frozen=True, slots=True)
class FieldGroups:
    """The fields that a form always shows, and those that it shows on request."""

    visible: list[BoundField]
    collapsed: list[BoundField]

    @property
    def is_expanded(self) -> bool:
        """Whether a collapsed field has a value or an error, which must not be hidden."""
        return any(field.value or field.errors for field in self.collapsed)


@register.filter
def group_fields(serializer: Serializer[object]) -> FieldGroups:
    """Group the writable fields of a serializer by its `main_fields`. Without these, all fields are visible.

    A field that the OpenAPI document omits is in neither group.
    """
    excluded = get_override(serializer, "exclude_fields", ())
    fields = {field.name: field for field in serializer if not field.read_only and field.name not in excluded}
    visible = [fields.pop(name) for name in getattr(serializer, "main_fields", ()) or list(fields)]
    return FieldGroups(visible, collapsed=list(fields.values()))


@register.filter
def inline_code(text: str) -> SafeString:
    """Render text in backticks as `<code>`."""
    return mark_safe(re.sub("`([^`]*)`", r"<code>\1</code>", escape(text)))  # noqa: S308  the text is escaped


@register.simple_tag
def main_endpoints(request: HttpRequest, response: HttpResponse) -> list[tuple[MainEndpoint, str]]:
    """Return the main endpoint of each service with its URL, which is "" if this browser cannot reach the service.

    On a result of common time, the URL of suggestions continues with the same query.
    """
    urls = {
        endpoint: get_service_url(request, endpoint.service, endpoint.path)
        for endpoint in (_USERS, _COMMON_TIME, _SUGGESTIONS)
    }
    is_common_time = request.path == urls[_COMMON_TIME] and response.status_code == HTTPStatus.OK
    query = {name: values for name, values in request.GET.lists() if name in _SHARED_PARAMETERS}
    if is_common_time and query and urls[_SUGGESTIONS]:
        urls[_SUGGESTIONS] += "?" + urlencode(query, doseq=True, safe="/@:,")
    return list(urls.items())


@register.filter
def link_values(json_text: str, request: HttpRequest) -> SafeString:
    """Escape a JSON text. A string that is a URL becomes a link, and one that is an email links to its user."""
    users_url = get_service_url(request, "user-service", "/users/")
    parts = [_link_value(part, users_url) for part in _JSON_STRING.split(json_text)]
    return mark_safe("".join(parts))  # noqa: S308  each part is escaped


def _link_value(part: str, users_url: str) -> SafeString:
    match = _QUOTED_WORD.fullmatch(part)
    value = match[1] if match else ""
    if value.startswith(("http://", "https://")):
        url = value
    elif users_url and "@" in value and not value.startswith("/") and is_valid_email(value):  # not a user's path
        url = users_url + quote(value, safe="@")
    else:
        return escape(part)
    return format_html('&quot;<a href="{}" rel="nofollow">{}</a>&quot;', url, value)
