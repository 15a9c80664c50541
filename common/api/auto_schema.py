"""How drf-spectacular describes our views and serializers. Commands avoid this module: it is slow to import."""

from typing import Any

from django.conf import settings
from drf_spectacular.extensions import OpenApiSerializerExtension, OpenApiSerializerFieldExtension
from drf_spectacular.openapi import AutoSchema
from drf_spectacular.utils import Direction
from rest_framework.views import APIView

from common.api.fields import TextField
from common.api.schema import SECURITY_SCHEME
from common.api.serializers import StrictSerializer
from common.api.views import PublicView, ServiceView


class ServiceAutoSchema(AutoSchema):
    """The schema of an operation. The first line of its docstring is the summary, the rest the description."""

    def get_override_parameters(self) -> list[Any]:
        if isinstance(self.view, ServiceView) and (serializer_class := self.view.get_query_serializer_class()):
            return [serializer_class]
        return []

    def get_summary(self) -> str | None:
        return super().get_description().partition("\n")[0].removesuffix(".")

    def get_description(self) -> str:  # type: ignore[override]
        return super().get_description().partition("\n\n")[2]

    def get_auth(self) -> list[dict[str, list[str]]]:
        """Return whether the operation requires a token, accepts one, or ignores it."""
        if isinstance(self.view, PublicView):
            return []
        # The default permission requires a token. A view replaces it to admit other credentials, such as an event link.
        has_own_permissions = self.view.permission_classes != APIView.permission_classes
        is_optional = settings.IS_OPEN or has_own_permissions
        return [{SECURITY_SCHEME: []}, {}] if is_optional else [{SECURITY_SCHEME: []}]


# drf-spectacular registers an extension when its class is defined.


class StrictSerializerExtension(OpenApiSerializerExtension):  # type: ignore[no-untyped-call]
    """Declares that unknown fields are rejected, and moves defaults to the descriptions.

    TypeScript client generators treat a field with a default as required.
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
        if "required" in schema:  # drf-spectacular adds the read-only fields, which a request never needs
            schema["required"] = [name for name in schema["required"] if not self.target.fields[name].read_only]
            if not schema["required"]:
                del schema["required"]
        return schema | {"additionalProperties": False}


class TextFieldExtension(OpenApiSerializerFieldExtension):  # type: ignore[no-untyped-call]
    """Omits the pattern of a TextField, which few client generators can parse."""

    target_class = TextField
    match_subclasses = True

    def map_serializer_field(self, auto_schema: AutoSchema, direction: Direction) -> dict[str, Any]:
        schema: dict[str, Any] = {"type": "string"}
        if not self.target.allow_blank:
            schema["minLength"] = self.target.min_length or 1
        if self.target.max_length is not None:
            schema["maxLength"] = self.target.max_length
        return schema
