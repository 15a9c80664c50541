"""Login with a token or at an OpenID provider, and the tokens and sessions that a person has."""

from http import HTTPStatus
from typing import Any
from urllib.parse import urlsplit

from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils.decorators import method_decorator
from django.utils.translation import gettext, gettext_lazy
from django.views.decorators.csrf import csrf_exempt
from rest_framework.exceptions import APIException, AuthenticationFailed, PermissionDenied

from common.api import authentication as api_authentication
from common.contrib.people.forms import SerializerForm
from common.contrib.people.views import render_cross_service_form
from common.web.links import LOGIN_PATH, START_PATH, get_next_url
from common.web.views import PageView, format_exception
from user_service.access import authentication
from user_service.access import services as access_services
from user_service.access.models import DEFAULT_SCOPES, SELF, Caller
from user_service.access.permissions import get_caller
from user_service.access.serializers import DEFAULT_TOKEN_DAYS, MAX_TOKEN_DAYS, NAME_MAX_LENGTH, TokenCreateSerializer
from user_service.access.services import SCOPE_DESCRIPTIONS, require_any_scope, validate_grant
from user_service.contrib.openid import services
from user_service.contrib.openid.backends import authenticate_claims
from user_service.contrib.pages.cookies import forget_events
from user_service.store import tokens

UNVERIFIED = gettext_lazy(
    "Your login provider does not confirm your email address. Verify it there and log in again. If it is verified, ask "
    "your administrator: the provider must send email_verified."
)


class TokenForm(SerializerForm):
    """A login with a token."""

    token = forms.CharField(
        label=gettext_lazy("Token"),
        max_length=api_authentication.MAX_TOKEN_LENGTH,
        help_text=gettext_lazy("Your administrator has it. Once you’re in, you can create more."),
        widget=forms.PasswordInput({"autocomplete": "current-password", "spellcheck": "false"}),
    )

    caller: Caller

    def clean_token(self) -> str:
        """Check that the token belongs to a person. Raise Throttled and Unavailable: then the token may be fine."""
        token: str = self.cleaned_data["token"]
        try:
            self.caller = authentication.authenticate_token(token)
        except AuthenticationFailed as fault:
            raise ValidationError(str(fault.detail)) from None
        if self.caller.email is None:
            raise ValidationError(gettext("This token belongs to a program. Use the token of a person."))
        return token


class LoginView(PageView):
    """The login or, after it, the account."""

    is_open = True

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        return show_login(request, TokenForm())

    def post(self, request: HttpRequest) -> HttpResponse:
        form = TokenForm(request.POST)
        if not form.is_valid():
            return show_login(request, form, status=HTTPStatus.UNAUTHORIZED)
        session = access_services.start_session(form.caller, form.cleaned_data["token"])
        response = HttpResponseRedirect(get_next_url(request) or START_PATH)
        authentication.set_session_cookie(request, response, session)
        return response


def show_login(request: HttpRequest, form: TokenForm, *, fault: str = "", status: int = HTTPStatus.OK) -> HttpResponse:
    """Return the login page, with an error of the form or of the provider."""
    caller = authentication.get_optional_caller(request)
    has_left = services.PROMPT_COOKIE in request.COOKIES and not (caller or fault or form.is_bound)
    context = {
        "form": form,
        "fault": fault,
        "caller": caller,
        "has_left": has_left,
        "provider_logout": services.get_logout_url() if has_left else "",
        "wanted": get_next_url(request),
        "is_open": settings.IS_OPEN,
        "provider": settings.OIDC_CLIENT_ID and urlsplit(settings.OIDC_ISSUER).netloc,
    }
    response = render_cross_service_form(request, "user_service/login.html", context, status)
    response.headers["Cache-Control"] = "no-store"
    return response


def show_fault(request: HttpRequest, fault: APIException) -> HttpResponse:
    response = show_login(request, TokenForm(), fault=format_exception(fault), status=fault.status_code)
    if fault.status_code == HTTPStatus.FORBIDDEN:
        services.prompt_at_next_login(request, response)
    return response


class ProviderLoginView(PageView):
    """Redirect to the provider, which leads back to `CallbackView`."""

    http_method_names = ["get"]
    is_open = True

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        try:
            return services.start_login(request, get_next_url(request) or START_PATH)
        except APIException as fault:
            return show_fault(request, fault)


@method_decorator(csrf_exempt, name="dispatch")  # the provider's `state` protects it
class CallbackView(PageView):
    """The provider has sent the browser back."""

    http_method_names = ["get", "post"]
    is_open = True

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        try:
            claims, wanted = services.complete_login(request)
            if claims.email is None:
                raise PermissionDenied(UNVERIFIED)
            session = access_services.start_session(authenticate_claims(claims))
        except APIException as fault:
            return show_fault(request, fault)
        response = HttpResponseRedirect(wanted)
        authentication.set_session_cookie(request, response, session)
        response.delete_cookie(services.PROMPT_COOKIE, path=LOGIN_PATH)
        return response

    def post(self, request: HttpRequest) -> HttpResponse:
        """Repeat a cross-site POST, such as Apple's, as a GET: only then does the browser send the login's cookie."""
        url = f"{services.CALLBACK_PATH}?{request.POST.urlencode()}"
        return HttpResponseRedirect(url, status=HTTPStatus.SEE_OTHER)


class LogoutView(PageView):
    """End the session, and forget the events of this browser on demand: others may use it, too."""

    http_method_names = ["post"]
    is_open = True

    def post(self, request: HttpRequest) -> HttpResponse:
        response = HttpResponseRedirect(LOGIN_PATH)
        caller = authentication.get_optional_caller(request)
        if caller is not None:
            authentication.end_session(caller, response)
            if caller.is_provider_verified:
                services.prompt_at_next_login(request, response)
        if "forget" in request.POST:
            forget_events(request, response)
        return response


class NewTokenForm(SerializerForm):
    """A new token, with scopes that the caller has."""

    serializer = TokenCreateSerializer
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
            (scope, gettext(SCOPE_DESCRIPTIONS[scope])) for scope in filter(caller.has_scope, SCOPE_DESCRIPTIONS)
        ]


class TokensPageView(PageView):
    """The caller's tokens and sessions. A new token is shown once, right after it was made."""

    template_name = "user_service/tokens.html"

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        return self._show(NewTokenForm(get_caller(request)))

    def post(self, request: HttpRequest) -> HttpResponse:
        caller = get_caller(request)
        email = _find_email(caller)
        if revoked := request.POST.get("revoke"):
            if revoked != caller.token_id:
                tokens.revoke(email, revoked)
                return HttpResponseRedirect(request.path)
            response = HttpResponseRedirect(LOGIN_PATH)
            authentication.end_session(caller, response)
            return response
        form = NewTokenForm(caller, request.POST)
        if form.is_valid():
            validate_grant(caller, form.cleaned_data["scopes"])
        issued = form.save(lambda: access_services.issue_token(email, **form.cleaned_data))
        return self._show(NewTokenForm(caller), issued.secret) if issued else self._show(form)

    def _show(self, form: NewTokenForm, secret: str = "") -> HttpResponse:
        caller = get_caller(self.request)
        found = sorted(tokens.get_all(_find_email(caller)), key=lambda token: token.id != caller.token_id)
        context = {
            "form": form,
            "secret": secret,
            "own": caller.token_id,
            "sessions": [token for token in found if token.is_session],
            "tokens": [token for token in found if not token.is_session],
        }
        return self.render_to_response(context, status=form.status, headers={"Cache-Control": "no-store"})


def _find_email(caller: Caller) -> str:
    """Return the email of the caller. Raise PermissionDenied if they cannot have tokens."""
    if caller.email is None:
        raise PermissionDenied(gettext("You don’t need tokens here."))
    require_any_scope(caller, (SELF,), caller.email)
    return caller.email
