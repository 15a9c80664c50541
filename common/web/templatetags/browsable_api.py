"""Filters for the forms of the browsable API."""

import re
from dataclasses import dataclass

from django import template
from django.utils.html import escape
from django.utils.safestring import SafeString, mark_safe
from rest_framework.serializers import Serializer
from rest_framework.utils.serializer_helpers import BoundField

from common.api.fields import format_help_text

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
    """Group the writable fields of a serializer by its `main_fields`. Without these, all fields are visible."""
    fields = {field.name: field for field in serializer if not field.read_only}
    visible = [fields.pop(name) for name in getattr(serializer, "main_fields", ()) or list(fields)]
    return FieldGroups(visible, collapsed=list(fields.values()))


@register.filter
def inline_code(text: str) -> SafeString:
    """Render text in backticks as `<code>`."""
    return mark_safe(re.sub("`([^`]*)`", r"<code>\1</code>", escape(text)))  # noqa: S308  the text is escaped
