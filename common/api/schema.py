"""How the OpenAPI documents of all services are written."""

from collections.abc import Callable, Mapping
from typing import Any, TypeVar

from django.conf import settings
from drf_spectacular.extensions import OpenApiSerializerExtension, OpenApiSerializerFieldExtension
from drf_spectacular.openapi import AutoSchema
from drf_spectacular.utils import (
    Direction,
    OpenApiExample,
    OpenApiParameter,
    OpenApiResponse,
    extend_schema,
    extend_schema_serializer,
)
from rest_framework.views import APIView

from common.api.exceptions import PROBLEM_MEDIA_TYPE
from common.api.fields import TextField
from common.api.serializers import StrictSerializer
from common.api.views import PublicView, ServiceView

_TOKEN = "token"  # noqa: S105  the name of the security scheme
_NAMES = {"type": "array", "items": {"type": "string"}}
_PROBLEM = {
    "type": "object",
    "description": "An error (RFC 9457).",
    "required": ["type", "title", "status", "detail", "instance", "request_id"],
    "properties": {
        "type": {"type": "string", "format": "uri", "description": "Which error it is, for programs."},
        "title": {"type": "string"},
        "status": {"type": "integer"},
        "detail": {"type": "string", "description": "The mistake and the remedy, for people."},
        "instance": {"type": "string", "description": "The path of the request."},
        "request_id": {"type": "string", "description": "Find the request by this in the logs of all three services."},
        "errors": {
            "type": "array",
            "description": "For invalid input: one item for each error.",
            "items": {
                "type": "object",
                "required": ["field", "message", "code"],
                "properties": {name: {"type": "string"} for name in ("field", "message", "code")},
            },
        },
        "unknown_attendees": _NAMES | {"description": "The attendees who are not users, if that is the error."},
        "hidden_attendees": _NAMES | {"description": "The users who do not share their week, if that is the error."},
        "people": _NAMES | {"description": "Who is not free at the agreed time of an event, if that is the error."},
        "absences": {
            "type": "object",
            "description": "On which dates of a series people are not free, if that is the error.",
            "additionalProperties": {"type": "array", "items": {"type": "string", "format": "date"}},
        },
        "slot": {
            "type": "object",
            "description": "The agreed time of an event, if it takes no answers for that reason.",
            "required": ["start", "end"],
            "properties": {side: {"type": "string", "format": "date-time"} for side in ("start", "end")},
        },
    },
}
# The people of `seed_demo`, so that "Try it out" in /docs answers without typing.
_PARAMETERS = {
    ("path", "email"): "ann@example.org",
    ("query", "email"): ["ann@example.org", "bob@example.org"],
    ("query", "attendees"): ["ann@example.org", "bob@example.org"],
    ("path", "date"): "2030-12-24",
    ("query", "from"): "2030-12-24",
    ("query", "to"): "2030-12-31",
}
_NOT_A_ZONE = "'Berlin' is not an IANA time zone. Did you mean 'Europe/Berlin'?"
_ANY_ERROR = {
    "description": "Any error.",
    "headers": {"Retry-After": {"schema": {"type": "integer"}, "description": "Seconds, with 429 and 503."}},
    "content": {
        PROBLEM_MEDIA_TYPE: {
            "schema": {"$ref": "#/components/schemas/Problem"},
            "example": {
                "type": "urn:w2meet:problem:invalid",
                "title": "Bad Request",
                "status": 400,
                "detail": f"timezone: {_NOT_A_ZONE}",
                "instance": "/users",
                "request_id": "5f2d8c1e9a7b4c60",
                "errors": [{"field": "timezone", "message": _NOT_A_ZONE, "code": "unknown_timezone"}],
            },
        }
    },
}

EMAIL_PARAMETER = OpenApiParameter(
    "email", location=OpenApiParameter.PATH, description="The user's email, in any case."
)
ETAG_HEADER = OpenApiParameter(
    "ETag", location=OpenApiParameter.HEADER, response=[200, 201, 304], description="The version of the response."
)
# RFC 9110, sections 8.8.3 and 13.1.1.
_TAG = '(W/)?"[!#-~]*"'
_TAGS = {"type": "string", "pattern": rf"^(\*|{_TAG}( *, *{_TAG})*)$"}
_IF_NONE_MATCH = "If-None-Match"
_READ = [
    ETAG_HEADER,
    OpenApiParameter(_IF_NONE_MATCH, location=OpenApiParameter.HEADER, description="304 if this is the current ETag."),
]
_CHANGE = [
    ETAG_HEADER,
    OpenApiParameter("If-Match", _TAGS, OpenApiParameter.HEADER, description="412 unless this is the current ETag."),
    OpenApiParameter(
        _IF_NONE_MATCH, location=OpenApiParameter.HEADER, description="412 if this is the current ETag. `*` means any."
    ),
]
_PLACES = (OpenApiParameter.PATH, OpenApiParameter.QUERY, OpenApiParameter.HEADER)

Described = TypeVar("Described", bound=type[Any])


def path_parameter(name: str, pattern: str, description: str, **more: Any) -> OpenApiParameter:
    """Describe a part of the path, which matches a pattern as a whole."""
    schema = {"type": "string", "pattern": f"^{pattern}$", **more}
    return OpenApiParameter(name, schema, OpenApiParameter.PATH, description=description)


def with_etag(*path: OpenApiParameter) -> Callable[[Described], Described]:
    """Describe a view with these variables in its path, and an ETag on which reading and changing can depend."""

    def describe(view: Described) -> Described:
        view = extend_schema(methods=["GET"], parameters=[*path, *_READ])(view)
        return extend_schema(methods=["POST", "PUT", "PATCH", "DELETE"], parameters=[*path, *_CHANGE])(view)

    return describe


def with_examples(examples: Mapping[str, Any]) -> Callable[[Described], Described]:
    return extend_schema_serializer(examples=[OpenApiExample(title, value) for title, value in examples.items()])


def no_content(description: str) -> dict[int, OpenApiResponse]:
    return {204: OpenApiResponse(description=description)}


class ServiceAutoSchema(AutoSchema):
    """The schema of one method of a view. The first line of its docstring is the summary, the rest the description."""

    def get_override_parameters(self) -> list[Any]:
        parameters = self.view.get_query_serializer_class() if isinstance(self.view, ServiceView) else None
        return [parameters] if parameters else []

    def get_operation(self, *args: Any) -> dict[str, Any] | None:
        """Add the parameter that selects another format than JSON.

        The content of the response stays JSON alone. With a second type, openapi-fetch would take each response for
        either of them, and programs that read JSON would not compile.
        """
        operation: dict[str, Any] | None = super().get_operation(*args)
        formats = {str(each.format): each.media_type for each in self.view.get_renderers() if each.format != "api"}
        if operation and len(formats) > 1 and self.method in ("GET", "POST"):
            text = "; ".join(f"`{name}` returns {media_type}" for name, media_type in formats.items())
            parameter = {"in": "query", "name": "format", "description": f"{text}. Default: json."}
            schema = {"type": "string", "enum": [*formats]}
            operation["parameters"] = [*operation.get("parameters", []), parameter | {"schema": schema}]
        return operation

    def get_summary(self) -> str | None:
        return super().get_description().partition("\n")[0].removesuffix(".")

    def get_description(self) -> str:  # type: ignore[override]
        return super().get_description().partition("\n\n")[2]

    def get_auth(self) -> list[dict[str, list[str]]]:
        """Return that the call needs a token, may have one, or ignores it."""
        if isinstance(self.view, PublicView):
            return []
        is_optional = settings.IS_OPEN or self.view.permission_classes != APIView.permission_classes
        return [{_TOKEN: []}, {}] if is_optional else [{_TOKEN: []}]


# drf-spectacular finds the extensions below by their base classes.


class StrictSerializerExtension(OpenApiSerializerExtension):  # type: ignore[no-untyped-call]
    """Declares that unknown fields are refused, and moves defaults to the descriptions.

    Generators for TypeScript treat a field with a default as required.
    """

    target_class = StrictSerializer
    match_subclasses = True

    def map_serializer(self, auto_schema: AutoSchema, direction: Direction) -> dict[str, Any]:
        self.target_class = type(self.target)  # otherwise the base class describes StrictSerializer itself
        schema: dict[str, Any] = super().map_serializer(auto_schema, direction)
        for field in schema.get("properties", {}).values():
            default = field.pop("default", None)
            if default not in (None, []):
                text = str(default).lower() if isinstance(default, bool) else default
                field["description"] = f"{field.get('description', '')} Default: {text}.".strip()
        return schema | {"additionalProperties": False}


class TextFieldExtension(OpenApiSerializerFieldExtension):  # type: ignore[no-untyped-call]
    """Omits the pattern of a TextField, which few generators can read."""

    target_class = TextField
    match_subclasses = True

    def map_serializer_field(self, auto_schema: AutoSchema, direction: Direction) -> dict[str, Any]:
        return {"type": "string", "minLength": 1, "maxLength": self.target.max_length}


def add_problem_responses(result: dict[str, Any], **kwargs: Any) -> dict[str, Any]:
    """Add a problem document as the default response, and make bodies required. A hook of drf-spectacular."""
    components = result["components"]
    components["schemas"]["Problem"] = _PROBLEM
    components["responses"] = {"Error": _ANY_ERROR}
    components["securitySchemes"] = {_TOKEN: {"type": "http", "scheme": "bearer"}}
    for path in result["paths"].values():
        for method, operation in path.items():
            if "requestBody" in operation and method != "patch":  # an empty PATCH changes nothing
                operation["requestBody"]["required"] = True
            parameters, responses = operation.get("parameters", []), operation["responses"]
            parameters.sort(key=lambda parameter: _PLACES.index(parameter["in"]))
            for parameter in parameters:
                place = (parameter["in"], parameter["name"])
                if place in _PARAMETERS:
                    parameter["example"] = _PARAMETERS[place]
                if method == "get" and parameter["name"] == _IF_NONE_MATCH:
                    responses["304"] = {"headers": responses["200"]["headers"], "description": "Nothing has changed."}
            responses["default"] = {"$ref": "#/components/responses/Error"}
    return result
