"""The login form."""

from django import forms
from django.utils.translation import gettext, gettext_lazy
from rest_framework.exceptions import AuthenticationFailed

from common.api import authentication
from common.web.views import format_exception
from user_service.access.authentication import authenticate_token
from user_service.access.models import Caller


class LoginForm(forms.Form):
    """A login with a token. After validation, `caller` is the owner of the token."""

    token = forms.CharField(
        label=gettext_lazy("Token"),
        label_suffix="",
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
            raise forms.ValidationError(format_exception(exc)) from None
        if self.caller.email is None:
            raise forms.ValidationError(gettext("This token belongs to a program. Use the token of a person."))
        if self.caller.token and self.caller.token.is_session:
            raise forms.ValidationError(gettext("This is the cookie of a session. Log in with a token."))
        return token

    def clean(self) -> None:
        self.fields["token"].widget.attrs["autofocus"] = bool(self.errors)
