"""The form for creating a token."""

from typing import Any

from django import forms
from django.utils.translation import gettext, gettext_lazy

from common.contrib.pages.forms import SerializerForm
from user_service.access.models import DEFAULT_SCOPES, Caller
from user_service.access.serializers import DEFAULT_TOKEN_DAYS, MAX_TOKEN_DAYS, NAME_MAX_LENGTH, TokenCreateSerializer
from user_service.access.services.scopes import SCOPE_DESCRIPTIONS


class TokenCreateForm(SerializerForm):
    """A new token. Only the scopes that the caller has are offered."""

    serializer_class = TokenCreateSerializer

    name = forms.CharField(label=gettext_lazy("What is it for?"), max_length=NAME_MAX_LENGTH)
    days = forms.IntegerField(
        label=gettext_lazy("For how many days?"), min_value=1, max_value=MAX_TOKEN_DAYS, initial=DEFAULT_TOKEN_DAYS
    )
    scopes = forms.MultipleChoiceField(
        label=gettext_lazy("What may it see and change?"),
        choices=list(SCOPE_DESCRIPTIONS.items()),
        initial=DEFAULT_SCOPES,
        widget=forms.CheckboxSelectMultiple,
    )

    def __init__(self, caller: Caller, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["scopes"].widget.choices = [
            (scope, gettext(description))
            for scope, description in SCOPE_DESCRIPTIONS.items()
            if caller.has_scope(scope)
        ]
