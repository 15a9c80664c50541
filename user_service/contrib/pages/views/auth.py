"""Log in with a token or through an OpenID provider, and log out."""

from http import HTTPStatus
from typing import Any
from urllib.parse import urlsplit

from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils.decorators import method_decorator
from django.utils.translation import gettext_lazy
from django.views.decorators.csrf import csrf_exempt
from rest_framework.exceptions import APIException, PermissionDenied

from common.contrib.pages.views import render_cross_service_form
from common.web.links import LOGIN_PATH, START_PATH, get_next_url
from common.web.views import PageView, format_exception
from user_service.access.authentication import end_session, get_optional_caller, set_session_cookie
from user_service.access.services.tokens import start_session
from user_service.contrib.openid import services as openid
from user_service.contrib.openid.backends import authenticate_claims
from user_service.contrib.pages import cookies
from user_service.contrib.pages.forms.auth import LoginForm

EMAIL_NOT_VERIFIED = gettext_lazy(
    "Your login provider does not confirm your email address. Verify it there and log in again. If it is verified, ask "
    "your administrator: the provider must send email_verified."
)


class LoginView(PageView):
    """The login form or, for a logged-in user, the account page."""

    is_public = True

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        return _render_login(request, LoginForm())

    def post(self, request: HttpRequest) -> HttpResponse:
        form = LoginForm(request.POST)
        if not form.is_valid():
            return _render_login(request, form, status=HTTPStatus.UNAUTHORIZED)
        session = start_session(form.caller, form.cleaned_data["token"])
        response = HttpResponseRedirect(get_next_url(request) or START_PATH)
        set_session_cookie(request, response, session)
        return response


class ProviderLoginView(PageView):
    """Redirect to the OpenID provider, which redirects back to `ProviderCallbackView`."""

    http_method_names = ["get"]
    is_public = True

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        try:
            return openid.start_login(request, get_next_url(request) or START_PATH)
        except APIException as exc:
            return _render_provider_error(request, exc)


@method_decorator(csrf_exempt, name="dispatch")  # protected by the OAuth `state`
class ProviderCallbackView(PageView):
    """Complete a login at the OpenID provider."""

    http_method_names = ["get", "post"]
    is_public = True

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        try:
            claims, next_url = openid.complete_login(request)
            if claims.email is None:
                raise PermissionDenied(EMAIL_NOT_VERIFIED)
            session = start_session(authenticate_claims(claims))
        except APIException as exc:
            return _render_provider_error(request, exc)
        response = HttpResponseRedirect(next_url)
        set_session_cookie(request, response, session)
        response.delete_cookie(openid.PROMPT_COOKIE, path=LOGIN_PATH)
        return response

    def post(self, request: HttpRequest) -> HttpResponse:
        """Turn a cross-site POST, such as Apple's, into a GET, because only that carries the login's cookie."""
        url = f"{openid.CALLBACK_PATH}?{request.POST.urlencode()}"
        return HttpResponseRedirect(url, status=HTTPStatus.SEE_OTHER)


class LogoutView(PageView):
    """End the session. With `forget`, also delete the event cookies, for a shared device."""

    http_method_names = ["post"]
    is_public = True

    def post(self, request: HttpRequest) -> HttpResponse:
        response = HttpResponseRedirect(LOGIN_PATH)
        caller = get_optional_caller(request)
        if caller is not None:
            end_session(caller, response)
            if caller.is_provider_verified:
                openid.prompt_at_next_login(request, response)
        if "forget" in request.POST:
            cookies.forget_events(request, response)
        return response


def _render_login(
    request: HttpRequest, form: LoginForm, *, provider_error: str = "", status: int = HTTPStatus.OK
) -> HttpResponse:
    caller = get_optional_caller(request)
    # Logging out sets this cookie, but so does a denied login at the provider.
    has_logged_out = openid.PROMPT_COOKIE in request.COOKIES and not (caller or provider_error or form.is_bound)
    context = {
        "form": form,
        "caller": caller,
        "next_url": get_next_url(request),
        "is_login_disabled": settings.IS_OPEN,
        "has_logged_out": has_logged_out,
        "provider": urlsplit(settings.OIDC_ISSUER).netloc if settings.OIDC_CLIENT_ID else "",
        "provider_error": provider_error,
        "provider_logout_url": openid.get_logout_url() if has_logged_out else "",
    }
    response = render_cross_service_form(request, "user_service/login.html", context, status)
    response.headers["Cache-Control"] = "no-store"
    return response


def _render_provider_error(request: HttpRequest, exc: APIException) -> HttpResponse:
    response = _render_login(request, LoginForm(), provider_error=format_exception(exc), status=exc.status_code)
    if exc.status_code == HTTPStatus.FORBIDDEN:
        openid.prompt_at_next_login(request, response)
    return response
