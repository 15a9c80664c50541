"""The base form of the guest pages. It delegates validation to the API's serializers."""

import re
from collections.abc import Callable, Mapping
from http import HTTPStatus
from typing import Any, ClassVar

from django import forms
from rest_framework.exceptions import APIException, Throttled, ValidationError

from common.api.serializers import StrictSerializer
from common.exceptions import APIProblem, Conflict, flatten_errors
from common.web.i18n import translate_message
from common.web.views import format_exception


class ConfirmationRequired(Conflict):
    """The visitor must confirm before the form is saved. The detail is the prompt."""


class SerializerForm(forms.Form):
    """A form that validates with one of the API's serializers, so that a page accepts exactly what the API accepts."""

    # Validates all fields together. Without it, a subclass calls `validate_with` itself.
    serializer_class: ClassVar[type[StrictSerializer] | None] = None
    # The form field for each serializer field that has a different name.
    field_name_map: ClassVar[Mapping[str, str]] = {}
    # The form field that shows each "already taken" exception.
    conflict_fields: ClassVar[Mapping[type[APIException], str]] = {}

    # The outcome of `save`, for the view and the template.
    has_conflict = False  # whether one of `conflict_fields` was raised
    confirmation_prompt = ""  # the detail of `ConfirmationRequired`
    status: int = HTTPStatus.OK  # for the response that shows the form

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        kwargs.setdefault("label_suffix", "")
        super().__init__(*args, **kwargs)

    def clean(self) -> None:
        if self.serializer_class:
            self.cleaned_data = self.validate_with(self.serializer_class, self.cleaned_data)

    def save[Result](self, action: Callable[[], Result]) -> Result | None:
        """Call `action` if the form is valid, and return its result.

        Return None if the form is invalid or `action` raises an API error. The form then has the errors, or a
        `confirmation_prompt`.
        """
        if not self.is_valid():
            return None
        try:
            return action()
        except ValidationError as exc:
            self.add_api_errors(exc)
        except ConfirmationRequired as exc:
            self.confirmation_prompt = str(exc.detail)
            self.status = exc.status_code
        except (APIProblem, Throttled) as exc:
            field = self.conflict_fields.get(type(exc))
            self.has_conflict = field is not None
            self.add_error(field, format_exception(exc))
            self.status = exc.status_code
        return None

    def validate_with(self, serializer_class: type[StrictSerializer], data: Mapping[str, Any]) -> dict[str, Any]:
        """Return the validated data. If `data` is invalid, add the errors to the form and return {}."""
        try:
            return serializer_class.parse(data)
        except ValidationError as exc:
            self.add_api_errors(exc)
            return {}

    def add_api_errors(self, exc: ValidationError) -> None:
        """Add the errors of a serializer to the matching form fields, unless these already have errors."""
        messages_by_field: dict[str | None, list[str]] = {}
        for error in flatten_errors(exc.detail):
            field = self._get_form_field_name(error["field"])
            messages_by_field.setdefault(field, []).append(self.get_error_message(error))
        for field, messages in messages_by_field.items():
            if field is None or field not in self.errors:
                self.add_error(field, list(dict.fromkeys(messages)))

    def _get_form_field_name(self, error_path: str) -> str | None:
        """Return the form field for the path of an API error, such as `attendees[2]`, or None if there is none."""
        serializer_field = re.split(r"[.\[]", error_path, maxsplit=1)[0]
        name = self.field_name_map.get(serializer_field, serializer_field)
        return name if name in self.fields else None

    def get_error_message(self, error: Mapping[str, str]) -> str:
        """Return the message to show for an API error, which has the keys `field`, `message` and `code`."""
        return error["message"]

    def add_error(self, field: str | None, error: Any) -> None:
        """Add an error in the language of the page, and move the focus to the first invalid field."""
        self.status = HTTPStatus.BAD_REQUEST
        super().add_error(field, [translate_message(message) for message in forms.ValidationError(error).messages])
        invalid_fields = [name for name in self.fields if name in self.errors]
        for index, name in enumerate(invalid_fields):
            self.fields[name].widget.attrs["autofocus"] = index == 0
