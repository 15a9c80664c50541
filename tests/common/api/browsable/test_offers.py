"""The methods, bodies and curl commands that a page of the browsable API offers."""

import json
import shlex
from collections.abc import Mapping
from typing import Any

import pytest
from rest_framework.exceptions import APIException, NotAuthenticated, NotFound, PermissionDenied
from rest_framework.request import Request
from rest_framework.response import Response
from rest_framework.test import APIRequestFactory

from common.api.browsable.curl import build_curl_command
from common.api.browsable.offers import Offers
from common.api.views import ServiceView
from common.exceptions import Conflict, ServiceUnavailable
from tests.common.urls import EchoSerializer

STORED, EXAMPLE = {"text": "Ann's $HOME; `id`"}, {"text": "made up"}
ALL = "PUT PATCH DELETE"
URL = "http://testserver/it's"


class UnknownNote(NotFound):
    """The note does not exist, but can be created."""


class NoteView(ServiceView):
    """A view whose checks fail as its attributes say."""

    authentication_classes = ()
    serializer_class = EchoSerializer
    missing_error = UnknownNote
    denied_method = ""
    read_error: type[APIException] | None = None
    submit_error: type[APIException] | None = None
    example_error: type[APIException] | None = None
    needs_query = False

    def check_permissions(self, request: Request) -> None:
        if request.method == self.denied_method:
            raise PermissionDenied

    def check_can_submit(self, request: Request, *args: Any, **kwargs: Any) -> None:
        if self.submit_error:
            raise self.submit_error

    def get_query_serializer_class(self) -> type[EchoSerializer] | None:
        return EchoSerializer if self.needs_query and self.request.method == "DELETE" else None

    def get_example(self) -> Mapping[str, Any]:
        if self.example_error:
            raise self.example_error
        return EXAMPLE

    def get(self, request: Request, name: str) -> Response:
        if self.read_error:
            raise self.read_error
        return Response(STORED)

    put = patch = delete = get


def build_view(method: str = "GET", query: str = "", **attributes: Any) -> NoteView:
    view = NoteView(**{"kwargs": {"name": "it's"}, **attributes})
    request = APIRequestFactory().generic(method, URL + query, json.dumps(STORED), "application/json")
    view.request = view.initialize_request(request)
    return view


def build_offers(status: int, **arguments: Any) -> Offers:
    view = build_view(**arguments)
    return Offers(view, view.request, Response(status=status))


@pytest.mark.parametrize(
    ("status", "arguments", "offered", "explained", "command_count", "body"),
    [
        (200, {}, ALL, "", 0, STORED),
        (200, {"denied_method": "DELETE"}, "PUT PATCH", "", 0, STORED),
        (403, {"denied_method": "GET"}, "", "", 0, None),
        (401, {"read_error": NotAuthenticated}, "", ALL, 3, None),
        (200, {"submit_error": NotAuthenticated}, "", ALL, 3, STORED),
        (200, {"submit_error": Conflict}, "", ALL, 0, STORED),
        (404, {"read_error": NotFound}, "", "", 0, None),
        (204, {"read_error": UnknownNote, "method": "DELETE"}, "PUT", "", 0, EXAMPLE),
        (404, {"read_error": UnknownNote, "example_error": ServiceUnavailable}, "PUT", "", 0, None),
        (200, {"needs_query": True}, "PUT PATCH", "DELETE", 0, STORED),
        (200, {"needs_query": True, "query": "?text=a"}, ALL, "", 0, STORED),
        (200, {"read_error": NotFound, "http_method_names": ["put"]}, "", "PUT", 0, None),
        (200, {"kwargs": {}}, ALL, "", 0, EXAMPLE),
        (429, {}, "", "", 0, None),
        (503, {"method": "PUT", "read_error": ServiceUnavailable}, "PUT", "", 0, None),
        (503, {"method": "PUT", "denied_method": "PUT"}, "", "", 0, None),
    ],
)
def test_page_offers_what_can_succeed_and_explains_the_rest(
    status: int, arguments: dict[str, Any], offered: str, explained: str, command_count: int, body: Any
) -> None:
    offers = build_offers(status, **arguments)

    obstacles = offers.get_obstacles()

    assert [method for method in ("POST", *ALL.split()) if offers.allows(method)] == offered.split()
    assert [method for obstacle in obstacles for method in obstacle.methods] == explained.split()
    assert sum(len(obstacle.commands) for obstacle in obstacles) == command_count
    assert offers.get_initial_body("PUT") == body


def test_post_starts_with_an_example_although_values_are_stored() -> None:
    assert build_offers(200).get_initial_body("POST") == EXAMPLE


def test_commands_are_quoted_for_the_shell() -> None:
    view = build_view("PUT")
    [readable] = build_offers(200, submit_error=NotAuthenticated).get_obstacles()
    [unreadable] = build_offers(401, read_error=NotAuthenticated).get_obstacles()
    target = [URL, "-H", "Authorization: Bearer TOKEN"]
    put = ["curl", "-X", "PUT", *target, "-H", "Content-Type: application/json"]
    data = json.dumps(STORED, separators=(",", ":"))

    assert build_curl_command(view.request, view, 401) == readable.commands[0] == shlex.join([*put, "-d", data])
    assert unreadable.commands[0] == shlex.join([*put, "--data-binary", "@FILE"])
    assert unreadable.commands[2] == shlex.join(["curl", "-X", "DELETE", *target])
