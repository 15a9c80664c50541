"""OpenAPI: shared parameters, decorators for views and serializers, and hooks that complete the document."""

from collections.abc import Callable, Iterator, Mapping
from copy import deepcopy
from typing import Any

from drf_spectacular.utils import (
    OpenApiExample,
    OpenApiParameter,
    OpenApiResponse,
    extend_schema,
    extend_schema_serializer,
)

from common.exceptions import PROBLEM_MEDIA_TYPE

_SCHEMA_PREFIX = "#/components/schemas/"
SECURITY_SCHEME = "token"
_STRING_LIST = {"type": "array", "items": {"type": "string"}}
_PROBLEM_SCHEMA = {
    "type": "object",
    "description": "An error (RFC 9457).",
    "required": ["type", "title", "status", "detail", "instance", "request_id"],
    "properties": {
        "type": {"type": "string", "format": "uri", "description": "The machine-readable error type."},
        "title": {"type": "string"},
        "status": {"type": "integer"},
        "detail": {"type": "string", "description": "A human-readable explanation, with the remedy."},
        "instance": {"type": "string", "description": "The path of the request."},
        "request_id": {"type": "string", "description": "Identifies the request in the logs of all three services."},
        "errors": {
            "type": "array",
            "description": "For invalid input: one item for each error.",
            "items": {
                "type": "object",
                "required": ["field", "message", "code"],
                "properties": {name: {"type": "string"} for name in ("field", "message", "code")},
            },
        },
        "unknown_attendees": _STRING_LIST | {"description": "The attendees who are not users, if that is the error."},
        "hidden_attendees": _STRING_LIST
        | {"description": "The users who do not share their availability, if that is the error."},
        "people": _STRING_LIST
        | {"description": "The participants who are busy at the scheduled time, if that is the error."},
        "absences": {
            "type": "object",
            "description": "The dates of a series on which participants are unavailable, if that is the error.",
            "additionalProperties": {"type": "array", "items": {"type": "string", "format": "date"}},
        },
        "because": {
            "type": "object",
            "description": "Why attendees of a booking are not free, as in common time, if that is the error.",
            "additionalProperties": {"type": "string"},
        },
        "slot": {
            "type": "object",
            "description": "The scheduled time of an event, if that is why it accepts no answers.",
            "required": ["start", "end"],
            "properties": {name: {"type": "string", "format": "date-time"} for name in ("start", "end")},
        },
    },
}
# These users are created by `seed_demo`, so that "Try it out" in /docs works without typing.
_PARAMETER_EXAMPLES = {
    ("path", "email"): "ann@example.org",
    ("query", "email"): ["ann@example.org", "bob@example.org"],
    ("query", "attendees"): ["ann@example.org", "bob@example.org"],
    ("path", "booking_id"): "interview-4711",
    ("path", "date"): "2030-12-24",
    ("query", "from"): "2030-12-24",
    ("query", "to"): "2030-12-31",
}
_EXAMPLE_MESSAGE = "'Berlin' is not an IANA time zone. Did you mean 'Europe/Berlin'?"
_ERROR_RESPONSE = {
    "description": "Any error.",
    "headers": {"Retry-After": {"schema": {"type": "integer"}, "description": "Seconds, with 429 and 503."}},
    "content": {
        PROBLEM_MEDIA_TYPE: {
            "schema": {"$ref": "#/components/schemas/Problem"},
            "example": {
                "type": "urn:w2meet:problem:invalid",
                "title": "Bad Request",
                "status": 400,
                "detail": f"timezone: {_EXAMPLE_MESSAGE}",
                "instance": "/users",
                "request_id": "5f2d8c1e9a7b4c60",
                "errors": [{"field": "timezone", "message": _EXAMPLE_MESSAGE, "code": "unknown_timezone"}],
            },
        }
    },
}

# The tag of the endpoints with which the services query each other.
INTERNAL_TAG = "internal"
_INTERNAL_TAG_DESCRIPTION = (
    "Compact formats that the services use among themselves. To query availability, use /availability/common or "
    "/suggestions instead."
)

EMAIL_PARAMETER = OpenApiParameter(
    "email", location=OpenApiParameter.PATH, description="The user's email, in any case."
)
ETAG_HEADER = OpenApiParameter(
    "ETag", location=OpenApiParameter.HEADER, response=[200, 201, 304], description="The version of the response."
)
# RFC 9110, sections 8.8.3 and 13.1.1.
_ETAG_PATTERN = '(W/)?"[!#-~]*"'
_ETAG_LIST = {"type": "string", "pattern": rf"^(\*|{_ETAG_PATTERN}( *, *{_ETAG_PATTERN})*)$"}
_IF_NONE_MATCH = "If-None-Match"
_READ_HEADERS = [
    ETAG_HEADER,
    OpenApiParameter(_IF_NONE_MATCH, location=OpenApiParameter.HEADER, description="304 if this is the current ETag."),
]
_WRITE_HEADERS = [
    ETAG_HEADER,
    OpenApiParameter(
        "If-Match", _ETAG_LIST, OpenApiParameter.HEADER, description="412 unless this is the current ETag."
    ),
    OpenApiParameter(
        _IF_NONE_MATCH, location=OpenApiParameter.HEADER, description="412 if this is the current ETag. `*` means any."
    ),
]
_LOCATION_ORDER = (OpenApiParameter.PATH, OpenApiParameter.QUERY, OpenApiParameter.HEADER)


def path_parameter(name: str, pattern: str, description: str, **extra: Any) -> OpenApiParameter:
    """Document a path parameter that must fully match `pattern`. `extra` is added to its schema."""
    schema = {"type": "string", "pattern": f"^{pattern}$", **extra}
    return OpenApiParameter(name, schema, OpenApiParameter.PATH, description=description)


def with_etag[Class: type[Any]](*path: OpenApiParameter) -> Callable[[Class], Class]:
    """Document a view's path parameters, its ETag, and the headers for conditional requests."""

    def decorator(view: Class) -> Class:
        view = extend_schema(methods=["GET"], parameters=[*path, *_READ_HEADERS])(view)
        return extend_schema(methods=["POST", "PUT", "PATCH", "DELETE"], parameters=[*path, *_WRITE_HEADERS])(view)

    return decorator


def with_examples[Class: type[Any]](examples: Mapping[str, Any]) -> Callable[[Class], Class]:
    return extend_schema_serializer(examples=[OpenApiExample(title, value) for title, value in examples.items()])


def no_content(description: str) -> dict[int, OpenApiResponse]:
    return {204: OpenApiResponse(description=description)}


def describe_tags(result: dict[str, Any], **kwargs: Any) -> dict[str, Any]:
    """Postprocessing hook: list the tags in the order in which /docs shows them, with the internal endpoints last."""
    operations = [operation for path in result["paths"].values() for operation in path.values()]
    names = dict.fromkeys(name for operation in operations for name in operation["tags"])
    result["tags"] = [{"name": name} for name in names if name != INTERNAL_TAG]
    if INTERNAL_TAG in names:
        result["tags"].append({"name": INTERNAL_TAG, "description": _INTERNAL_TAG_DESCRIPTION})
    return result


def add_shared_components(result: dict[str, Any], **kwargs: Any) -> dict[str, Any]:
    """Postprocessing hook: define the problem document, the error response and the security scheme."""
    components = result["components"]
    components["schemas"]["Problem"] = _PROBLEM_SCHEMA
    components["responses"] = {"Error": _ERROR_RESPONSE}
    components["securitySchemes"] = {SECURITY_SCHEME: {"type": "http", "scheme": "bearer"}}
    return result


def type_read_only_fields(result: dict[str, Any], **kwargs: Any) -> dict[str, Any]:
    """Postprocessing hook: give each read-only field of a request the type that it has in responses.

    OpenAPI Generator treats a field without a type as nullable, and its Python models then send `null` for it.
    """

    def get_properties(holder: dict[str, Any]) -> dict[str, Any]:
        reference = holder.get("content", {}).get("application/json", {}).get("schema", {}).get("$ref")
        return result["components"]["schemas"][reference.rpartition("/")[2]]["properties"] if reference else {}

    for path in result["paths"].values():
        response_fields: dict[str, Any] = {}
        for operation in path.values():
            response_fields |= get_properties(operation["responses"].get("200", {}))
        for operation in path.values():
            request_fields = get_properties(operation.get("requestBody", {}))
            for name, field in request_fields.items():
                if field.get("readOnly") and name in response_fields:
                    schema = deepcopy(response_fields[name])
                    # Generators ignore the siblings of a reference.
                    request_fields[name] = ({"allOf": [schema]} if "$ref" in schema else schema) | field
    return result


def guard_partial_updates(result: dict[str, Any], **kwargs: Any) -> dict[str, Any]:
    """Postprocessing hook: declare the read-only `id` of a PATCH body as nullable, although `null` is rejected.

    `from_dict` of OpenAPI Generator's Python models sends `null` for each nullable field that the dictionary lacks.
    With `"id": null`, such a request fails instead of clearing the other fields.
    """
    for path in result["paths"].values():
        for name in _find_schema_names(path.get("patch", {}).get("requestBody")):
            if id_field := result["components"]["schemas"][name]["properties"].get("id"):
                id_field["type"] = ["string", "null"]
                id_field["description"] += (
                    " `null` is rejected. The field is nullable so that a generated client that sends `null` for each"
                    " omitted nullable field gets a 400, instead of clearing the other fields."
                )
    return result


def allow_new_response_fields(result: dict[str, Any], **kwargs: Any) -> dict[str, Any]:
    """Postprocessing hook: allow unknown fields in the schemas that responses share with requests.

    Otherwise a generated client rejects the response of a later release that has added a field to one of them.
    """
    schemas = result["components"]["schemas"]
    responses = [operation["responses"] for path in result["paths"].values() for operation in path.values()]
    names = set(_find_schema_names(responses))
    while nested_names := set(_find_schema_names([schemas[name] for name in names])) - names:
        names |= nested_names
    for name in names:
        if schemas[name].get("additionalProperties") is False:
            del schemas[name]["additionalProperties"]
    return result


def _find_schema_names(node: Any) -> Iterator[str]:
    """Yield the name of each schema to which a part of the document refers."""
    if isinstance(node, str) and node.startswith(_SCHEMA_PREFIX):
        yield node.removeprefix(_SCHEMA_PREFIX)
    elif isinstance(node, (dict, list)):
        for child in node.values() if isinstance(node, dict) else node:
            yield from _find_schema_names(child)


def complete_operations(result: dict[str, Any], **kwargs: Any) -> dict[str, Any]:
    """Postprocessing hook: require bodies, sort parameters, and add examples and the 304 and error responses."""
    for path in result["paths"].values():
        for method, operation in path.items():
            if "requestBody" in operation and method != "patch":  # an empty PATCH changes nothing
                operation["requestBody"]["required"] = True
            parameters, responses = operation.get("parameters", []), operation["responses"]
            parameters.sort(key=lambda parameter: _LOCATION_ORDER.index(parameter["in"]))
            for parameter in parameters:
                key = (parameter["in"], parameter["name"])
                if parameter["schema"].get("type") == "array":
                    parameter["explode"] = True  # the default, but without it, older generators join the items
                if key in _PARAMETER_EXAMPLES:
                    parameter["example"] = _PARAMETER_EXAMPLES[key]
                if method == "get" and parameter["name"] == _IF_NONE_MATCH:
                    responses["304"] = {"headers": responses["200"]["headers"], "description": "Nothing has changed."}
            responses["default"] = {"$ref": "#/components/responses/Error"}
    return result
