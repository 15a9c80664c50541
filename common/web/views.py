"""The base view of the HTML pages, and their error pages."""

import logging
from http import HTTPStatus
from typing import Any, ClassVar
from urllib.parse import urlencode

from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseBase, HttpResponseRedirect
from django.middleware.csrf import REASON_NO_CSRF_COOKIE
from django.shortcuts import render
from django.template.response import SimpleTemplateResponse
from django.utils.cache import patch_vary_headers
from django.utils.decorators import method_decorator
from django.utils.http import MAX_URL_LENGTH
from django.utils.module_loading import import_string
from django.utils.translation import gettext, gettext_lazy, ngettext
from django.views.decorators.gzip import gzip_page
from django.views.generic import TemplateView
from rest_framework.exceptions import APIException, PermissionDenied

from common.api.limits import MAX_BODY_BYTES, MAX_ECHOED_BYTES
from common.api.raw_body import get_body_length
from common.exceptions import (
    BodyTooLarge,
    DeniedForEveryAccount,
    ServiceUnavailable,
    flatten_errors,
    get_retry_after,
)
from common.web.i18n import activate_english, activate_language, translate_message
from common.web.links import LOGIN_PATH, NEXT_PARAM, get_public_origins
from common.web.security import CSP_SELF, set_security_headers

logger = logging.getLogger(__name__)

CSRF_FAILURE_MESSAGE = gettext_lazy(
    "This form is too old, or did not come from this site. Reload the page, then send it again."
)


class PageView(TemplateView):
    """Base class of the HTML pages. Renders an uncaught `APIException` as an error page.

    Visitors who are not logged in are redirected to the login page, unless the view sets `is_public`.

    A script that submits a form cannot read the target of a redirect. If it sends `Prefer: return=minimal` (RFC 7240),
    it gets a 204 with the same `Location` header instead.
    """

    is_public: ClassVar[bool] = False
    is_translated: ClassVar[bool] = True

    def get_back_url(self) -> str:
        """Return the target of the error page's "Go back" button, or "" to link to the start page instead."""
        return ""

    @method_decorator(gzip_page)
    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        with activate_language(request) if self.is_translated else activate_english(request):
            response = self._dispatch_with_error_page(request, *args, **kwargs)
            if isinstance(response, SimpleTemplateResponse):
                response.render()  # while the language is still active
            if _echoes_too_much(request, response):
                response = render_exception(request, BodyTooLarge(), self.get_back_url())
        # Most pages depend on the session or on other cookies.
        patch_vary_headers(response, ["Accept-Language", "Cookie"])
        response.headers.setdefault("Cache-Control", "private")
        if isinstance(response, HttpResponseRedirect) and request.headers.get("Prefer") == "return=minimal":
            response.status_code = HTTPStatus.NO_CONTENT
        return response

    def _dispatch_with_error_page(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        try:
            if not self.is_public:
                import_string(settings.PAGE_AUTHENTICATOR)(request)
            response = super().dispatch(request, *args, **kwargs)
        except APIException as exc:
            if exc.status_code == HTTPStatus.UNAUTHORIZED:
                return _redirect_to_login(request)
            return render_exception(request, exc, self.get_back_url())
        if response.status_code == HTTPStatus.SERVICE_UNAVAILABLE:  # the view has redisplayed its form
            response.headers.setdefault("Retry-After", ServiceUnavailable.headers["Retry-After"])
        return response


def _echoes_too_much(request: HttpRequest, response: HttpResponseBase) -> bool:
    """Return whether a large form has come back as a huge page. A form that was saved redirects instead."""
    is_large_form = get_body_length(request) > MAX_ECHOED_BYTES
    return is_large_form and isinstance(response, HttpResponse) and len(response.content) > MAX_BODY_BYTES


def _redirect_to_login(request: HttpRequest) -> HttpResponse:
    next_url = request.get_full_path()
    if len(next_url) > MAX_URL_LENGTH:  # the login would ignore it, and Django may reject the redirect
        return HttpResponseRedirect(LOGIN_PATH)
    return HttpResponseRedirect(f"{LOGIN_PATH}?{urlencode({NEXT_PARAM: next_url})}")


def render_cross_service_form(
    request: HttpRequest, template_name: str, context: dict[str, Any], status: int
) -> HttpResponse:
    """Render a page whose form may redirect to another service: browsers apply CSP `form-action` to redirects too."""
    response = render(request, template_name, context, status=status)
    set_security_headers(response, forms=" ".join([CSP_SELF, *get_public_origins(request)]))
    return response


def format_exception(exc: APIException) -> str:
    """Return a translated message for the visitor: the exception's `page_message`, or its detail and when to retry."""
    if page_message := getattr(exc, "page_message", ""):
        return str(page_message)
    if exc.status_code == HTTPStatus.TOO_MANY_REQUESTS:
        message = gettext("You have sent too many requests in a minute.")
    else:
        message = " ".join(translate_message(error["message"]) for error in flatten_errors(exc.detail))
    seconds = get_retry_after(exc)
    if not seconds:
        return message
    retry_hint = ngettext("Try again in %(count)s second.", "Try again in %(count)s seconds.", seconds)
    return f"{message} {retry_hint % {'count': seconds}}"


def render_exception(request: HttpRequest, exc: APIException, back_url: str = "") -> HttpResponse:
    """Render the error page for an exception, with its status code and `Retry-After` header."""
    response = render_error_page(
        request,
        format_exception(exc),
        status=exc.status_code,
        back_url=back_url,
        show_switch_account=isinstance(exc, PermissionDenied) and not isinstance(exc, DeniedForEveryAccount),
    )
    if seconds := get_retry_after(exc):
        response.headers["Retry-After"] = str(seconds)
    return response


def render_error_page(
    request: HttpRequest, detail: str, *, status: int, back_url: str = "", show_switch_account: bool = False
) -> HttpResponse:
    context = {"detail": detail, "back_url": back_url, "show_switch_account": show_switch_account}
    return render(request, "common/error.html", context, status=status)


def csrf_failure(request: HttpRequest, reason: str = "") -> HttpResponse:
    """Render the error page for a form that failed the CSRF check. This is the `CSRF_FAILURE_VIEW`."""
    other_scheme = "http" if request.is_secure() else "https"
    if request.headers.get("Origin") == f"{other_scheme}://{request.get_host()}":
        logger.warning(
            "Rejected a form, because the browser uses %s, but the proxy reports %s. In containers, set "
            "FORWARDED_PROTO=%s. Any other proxy must send X-Forwarded-Proto, and be in FORWARDED_ALLOW_IPS.",
            other_scheme.upper(),
            str(request.scheme).upper(),
            other_scheme,
        )
    else:
        logger.info("Rejected a form: %s", reason.partition(" - ")[0])  # the rest is a URL, which can have a key
    with activate_language(request):
        if reason == REASON_NO_CSRF_COOKIE:
            detail = gettext(
                "Your browser sends no cookies, so nothing was saved. Allow cookies for this site, then try again."
            )
        else:
            detail = str(CSRF_FAILURE_MESSAGE)
        return render_error_page(request, detail, status=HTTPStatus.FORBIDDEN)
