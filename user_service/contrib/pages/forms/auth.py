"""The forms for logging in and for creating a token."""

from typing import Any

from django import forms
from django.utils.translation import gettext, gettext_lazy
from rest_framework.exceptions import AuthenticationFailed

from common.api import authentication
from common.contrib.pages.forms import SerializerForm
from user_service.access.authentication import authenticate_token
from user_service.access.models import DEFAULT_SCOPES, Caller
from user_service.access.serializers import DEFAULT_TOKEN_DAYS, MAX_TOKEN_DAYS, NAME_MAX_LENGTH, TokenCreateSerializer
from user_service.access.services.scopes import SCOPE_DESCRIPTIONS


class LoginForm(SerializerForm):
    """A login with a token. After validation, `caller` is the owner of the token."""

    token = forms.CharField(
        label=gettext_lazy("Token"),
        max_length=authentication.MAX_TOKEN_LENGTH,
        help_text=gettext_lazy("Your administrator has it. Once you’re in, you can create more."),
        widget=forms.PasswordInput({"autocomplete": "current-password", "spellcheck": "false"}),
    )

    caller: Caller

    def clean_token(self) -> str:
        """Check that the token belongs to a user.

        Throttled and ServiceUnavailable do not become field errors, because the token may be valid.
        """
        token: str = self.cleaned_data["token"]
        try:
            self.caller = authenticate_token(token)
        except AuthenticationFailed as exc:
            raise forms.ValidationError(str(exc.detail)) from None
        if self.caller.email is None:
            raise forms.ValidationError(gettext("This token belongs to a program. Use the token of a person."))
        return token


class TokenCreateForm(SerializerForm):
    """A new token. Only the scopes that the caller has are offered."""

    serializer_class = TokenCreateSerializer

    name = forms.CharField(
        label=gettext_lazy("What is it for?"),
        max_length=NAME_MAX_LENGTH,
        widget=forms.TextInput({"autocomplete": "off"}),
    )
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
