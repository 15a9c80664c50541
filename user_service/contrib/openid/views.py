"""Extend the login pages with the OpenID provider."""

from http import HTTPStatus
from typing import Any
from urllib.parse import urlsplit

from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils.decorators import method_decorator
from django.utils.translation import gettext_lazy
from django.views.decorators.csrf import csrf_exempt
from rest_framework.exceptions import APIException, PermissionDenied

from common.web.links import LOGIN_PATH
from common.web.views import format_exception
from user_service.access import views as access_views
from user_service.access.authentication import set_session_cookie
from user_service.access.forms import LoginForm
from user_service.access.services.tokens import start_session
from user_service.contrib.openid import services
from user_service.contrib.openid.backends import authenticate_claims
from user_service.models import Token

EMAIL_NOT_VERIFIED = gettext_lazy(
    "Your login provider does not confirm your email address. Verify it there and log in again. If it is verified, ask "
    "your administrator: the provider must send email_verified."
)


class LoginView(access_views.LoginView):
    """The login page, which also offers the provider."""

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        context = super().get_context_data(**kwargs)
        has_tried_to_log_in = context["caller"] or context["form"].is_bound or "provider_error" in context
        # Logging out sets this cookie, but so does a denied login at the provider.
        has_logged_out = services.PROMPT_COOKIE in self.request.COOKIES and not has_tried_to_log_in
        context["has_logged_out"] = has_logged_out
        context["provider"] = urlsplit(settings.OIDC_ISSUER).netloc if settings.OIDC_CLIENT_ID else ""
        context["provider_logout_url"] = services.get_logout_url() if has_logged_out else ""
        return context

    def render_provider_error(self, exc: APIException) -> HttpResponse:
        response = self.render_page(exc.status_code, form=LoginForm(), provider_error=format_exception(exc))
        if exc.status_code == HTTPStatus.FORBIDDEN:
            services.prompt_at_next_login(self.request, response)
        return response


class ProviderLoginView(LoginView):
    """Redirect to the OpenID provider, which redirects back to `ProviderCallbackView`."""

    http_method_names = ["get"]

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        try:
            return services.start_login(request, self.get_success_url())
        except APIException as exc:
            return self.render_provider_error(exc)


@method_decorator(csrf_exempt, name="dispatch")  # protected by the OAuth `state`
class ProviderCallbackView(LoginView):
    """Complete a login at the OpenID provider."""

    http_method_names = ["get", "post"]

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        try:
            claims, next_url = services.complete_login(request)
            if claims.email is None:
                raise PermissionDenied(EMAIL_NOT_VERIFIED)
            session = start_session(authenticate_claims(claims))
        except APIException as exc:
            return self.render_provider_error(exc)
        response = HttpResponseRedirect(next_url)
        set_session_cookie(request, response, session)
        response.delete_cookie(services.PROMPT_COOKIE, path=LOGIN_PATH)
        return response

    def post(self, request: HttpRequest) -> HttpResponse:
        """Turn a cross-site POST, such as Apple's, into a GET, because only that carries the login's cookie."""
        url = f"{services.CALLBACK_PATH}?{request.POST.urlencode()}"
        return HttpResponseRedirect(url, status=HTTPStatus.SEE_OTHER)


class LogoutView(access_views.LogoutView):
    """End the session. If it may have started at the provider, the next login prompts for an account there."""

    def update_cookies(self, session: Token | None, response: HttpResponse) -> None:
        super().update_cookies(session, response)
        may_be_from_provider = session.is_provider_verified if session else bool(settings.OIDC_CLIENT_ID)
        if may_be_from_provider:
            services.prompt_at_next_login(self.request, response)
