"""Lets browsers tell the versions of a form apart. See "A form on a page" in common/manual/contributing/adding.md."""

import hashlib
from dataclasses import dataclass

from django import template
from django.utils.html import format_html
from django.utils.safestring import SafeString

register = template.Library()


@dataclass(frozen=True, slots=True)
class FormIdentity:
    """Firefox recognizes a form by its `name`. Chromium and WebKit use the names of its first two fields."""

    name: str

    @property
    def field(self) -> SafeString:
        """The form's first field. It stays unchecked, so it is never submitted."""
        # Without `value`, scripts would read "on", which differs from the default, and take the form for edited.
        return format_html('<input type="checkbox" name="{}" value="" hidden>', self.name)


@register.simple_tag
def form_identity(*values: object) -> FormIdentity:
    """Return an identity that changes with these values. Their `repr` must be the same in every process."""
    return FormIdentity(f"form-{hashlib.blake2b(repr(values).encode(), digest_size=8).hexdigest()}")
