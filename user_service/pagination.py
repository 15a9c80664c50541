"""Cursor pagination for data in Redis. REST framework's `CursorPagination` needs a queryset."""

import base64
import re
from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Any, ClassVar

from django.http import QueryDict
from drf_spectacular.utils import extend_schema_field
from rest_framework import serializers
from rest_framework.pagination import BasePagination
from rest_framework.request import Request
from rest_framework.response import Response

from common.api.emails import EMAIL_MAX_LENGTH
from common.api.fields import IntegerField, TextField
from common.api.serializers import ServiceSerializer, StrictSerializer
from user_service.models import User
from user_service.serializers.users import UserPageSerializer

if TYPE_CHECKING:  # commands start without the views, which load the renderers and gevent
    from rest_framework.views import APIView

DEFAULT_PAGE_SIZE = 100
MAX_PAGE_SIZE = 1000

_BASE64URL = re.compile("([A-Za-z0-9_-]{4})*([A-Za-z0-9_-]{4}|[A-Za-z0-9_-]{3}=|[A-Za-z0-9_-]{2}==)")


@extend_schema_field({"type": "string", "pattern": f"^{_BASE64URL.pattern}$"})
class CursorField(serializers.CharField):
    """An opaque cursor. Its internal value is the key of the last item on the previous page."""

    default_error_messages = {"invalid": "Invalid cursor. Copy it unchanged from `next` of the previous page."}

    def to_internal_value(self, data: Any) -> str:
        if not isinstance(data, str) or not _BASE64URL.fullmatch(data):
            self.fail("invalid")
        return base64.urlsafe_b64decode(data).decode(errors="replace")


class PageQuerySerializer(StrictSerializer):
    """The parameters that select a page."""

    limit = IntegerField(default=DEFAULT_PAGE_SIZE, min_value=1, max_value=MAX_PAGE_SIZE, help_text="Results per page.")
    cursor = CursorField(required=False, help_text="From the `next` URL of the previous page.")


class UserQuerySerializer(PageQuerySerializer):
    """The parameters that select a page of users."""

    main_fields = ("search",)

    search = TextField(
        required=False,
        max_length=EMAIL_MAX_LENGTH,
        help_text="Only users whose email and name contain these words, or who have this id in the audit log.",
    )


class KeysetPagination[T](BasePagination):
    """Pages through items that are ordered by a unique string, so concurrent changes never shift a page.

    Create it from the validated data of a `PageQuerySerializer`. Subclasses implement `get_key`, and set
    `serializer_class` to a serializer with the fields `results` and `next`.
    """

    serializer_class: ClassVar[type[ServiceSerializer]]

    def __init__(self, limit: int = DEFAULT_PAGE_SIZE, cursor: str = "") -> None:
        self.limit = limit
        self.cursor = cursor
        self.next_cursor: str | None = None
        self.request: Request | None = None

    def get_key(self, item: T) -> str:
        raise NotImplementedError

    def paginate_queryset(  # type: ignore[override]  # there is no ORM, and so no QuerySet
        self, queryset: Callable[[str, int], Sequence[T]], request: Request | None = None, view: APIView | None = None
    ) -> list[T]:
        """Return the current page. `queryset(after, count)` returns the first `count` items with a greater key."""
        self.request = request
        items = queryset(self.cursor, self.limit + 1)
        page = list(items[: self.limit])
        if len(items) > self.limit:
            self.next_cursor = base64.urlsafe_b64encode(self.get_key(page[-1]).encode()).decode()
        return page

    def get_link_params(self) -> QueryDict:
        """Return a mutable copy of the request's query for the link to the next page, with an explicit limit."""
        assert self.request is not None
        params = self.request.query_params.copy()
        params["limit"] = str(self.limit)
        return params

    def get_next_link(self) -> str | None:
        if self.next_cursor is None or self.request is None:
            return None
        params = self.get_link_params()
        params["cursor"] = self.next_cursor
        return self.request.build_absolute_uri(f"?{params.urlencode()}")

    def get_paginated_response(self, data: Sequence[Any]) -> Response:
        """Render the items of the page and the link to the next one with `serializer_class`."""
        return Response(self.serializer_class.serialize({"results": data, "next": self.get_next_link()}))


class UserPagination(KeysetPagination[User]):
    """Users, ordered by email."""

    serializer_class = UserPageSerializer

    def get_key(self, item: User) -> str:
        return item.email
