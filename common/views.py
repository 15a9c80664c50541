"""Views that all services have: the root, health checks, metrics, and Django's error handlers."""

import logging
import sys
from http import HTTPStatus
from typing import Any, ClassVar
from urllib.parse import urlencode, urljoin, urlsplit

from django.conf import settings
from django.core.exceptions import DisallowedHost
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.http.response import HttpResponseBase
from django.urls import resolve, reverse
from django.utils.translation import gettext
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.vary import vary_on_headers
from django.views.generic import View
from drf_spectacular.settings import spectacular_settings
from drf_spectacular.utils import OpenApiResponse, extend_schema
from prometheus_client.exposition import CONTENT_TYPE_PLAIN_0_0_4
from rest_framework.exceptions import APIException, NotFound
from rest_framework.request import Request
from rest_framework.response import Response

from common import request_context
from common.api import authentication
from common.api.browsable.parsers import FORM_LIMIT_ERRORS, build_form_limit_error
from common.api.handlers import problem_response
from common.api.negotiation import HTML_MEDIA_TYPE
from common.api.renderers import JSONRenderer, PrometheusRenderer
from common.api.views import PublicView, ServiceView
from common.exceptions import InvalidRequest, WrappedAPIError
from common.monitoring import metrics
from common.monitoring.health import HEALTHY, get_health_report
from common.serializers import HealthSerializer, LiveSerializer
from common.web import i18n, views
from common.web import links as web_links

logger = logging.getLogger("common.api.exception_handler")  # operators filter logs by this name

# Every root starts with this example. The command `seed_demo` creates its users.
_DEMO_SUGGESTION_PATH = "/suggestions?attendees=ann@example.org&attendees=bob@example.org"


class RootView(PublicView, ServiceView):
    """The API root: links to the service's endpoints. `examples` are URLs to try, by description."""

    links: ClassVar[dict[str, str]] = {}
    examples: dict[str, str] = {}
    related_links = {"Me": "/me"}

    @property
    def name(self) -> str:
        return str(settings.SERVICE_NAME)

    @property
    def description(self) -> str:
        return str(spectacular_settings.DESCRIPTION).partition("\n\n")[0]

    @extend_schema(exclude=True)
    def get(self, request: Request) -> HttpResponseBase:
        """Return the name and links of the service. If it serves the start page, redirect a first visit there."""
        start_url = web_links.get_page_url(request, "start")
        if start_url == web_links.START_PATH and not request.query_params and web_links.is_external_navigation(request):
            return HttpResponseRedirect(start_url)
        links = {"docs": "/docs", "schema": "/schema", "health": "/health", **_filter_existing(self.links)}
        self.examples = _filter_existing(self.examples)
        if suggestion_url := web_links.get_service_url(request, "suggestion-service", _DEMO_SUGGESTION_PATH):
            self.examples = {"The next hour in which two people can meet": suggestion_url, **self.examples}
        urls = {name: request.build_absolute_uri(path) for name, path in links.items()}
        return Response({"service": settings.SERVICE_NAME, **urls})


def _filter_existing(links: dict[str, str]) -> dict[str, str]:
    """Drop the links to optional apps that are not installed."""
    return {name: link for name, link in links.items() if resolve(urlsplit(link).path).url_name != "not-found"}


class ProbeView(PublicView, ServiceView):
    """A view that monitors poll."""

    def check_unexpected_query(self, request: Request) -> None:
        """Accept any parameter, because monitors add one to bypass caches."""


class HealthView(ProbeView):
    """The health of this service and its dependencies."""

    related_links = {"Live": "live"}

    @extend_schema(
        operation_id="health",
        responses={
            200: OpenApiResponse(HealthSerializer, description="Everything is healthy."),
            503: OpenApiResponse(HealthSerializer, description="A dependency is not healthy."),
        },
    )
    def get(self, request: Request) -> Response:
        """Return the health of this service and of all that it depends on.

        The response arrives within 3 s, even if a dependency hangs.
        """
        report = get_health_report()
        status = HTTPStatus.OK if report.is_healthy else HTTPStatus.SERVICE_UNAVAILABLE
        return Response(HealthSerializer.serialize(report), status=status)


class LiveView(ProbeView):
    """Whether this process responds."""

    @extend_schema(operation_id="live", responses=LiveSerializer)
    def get(self, request: Request) -> Response:
        """Return whether this process responds.

        Dependencies are not checked. Use this endpoint, not /health, to decide whether to restart a container.
        """
        return Response(LiveSerializer.serialize({"service": settings.SERVICE_NAME, "status": HEALTHY}))


class MetricsView(PublicView, ServiceView):
    """Metrics for Prometheus."""

    renderer_classes = [PrometheusRenderer]

    @extend_schema(exclude=True)
    def get(self, request: Request) -> Response:
        return Response(metrics.render_metrics(), content_type=CONTENT_TYPE_PLAIN_0_0_4)


class MeView(ServiceView):
    """The authenticated caller, according to user-service."""

    @extend_schema(exclude=True)
    def get(self, request: Request) -> Response:
        return Response(authentication.fetch_caller(), headers={"Cache-Control": "no-store"})


class LoginRedirectView(View):
    """Redirects to the login page of user-service, which redirects back here afterwards."""

    def get(self, request: HttpRequest) -> HttpResponse:
        user_service_url = web_links.get_public_url(request, "user-service")
        if not user_service_url:
            detail = "Login is at user-service, but USER_SERVICE_PUBLIC_URL is not set."
            return views.render_error_page(request, detail, status=HTTPStatus.NOT_FOUND)
        next_url = web_links.get_next_url(request)
        if not next_url:
            return HttpResponseRedirect(f"{user_service_url}{web_links.LOGIN_PATH}")
        # The session cookie is bound to a host name, so return to the name that user-service is configured with.
        own_url = web_links.get_public_url(request, settings.SERVICE_NAME) or request.build_absolute_uri("/")
        query = urlencode({web_links.NEXT_PARAM: urljoin(own_url, next_url)})
        return HttpResponseRedirect(f"{user_service_url}{web_links.LOGIN_PATH}?{query}")


class NotFoundView(ServiceView):
    """The 404 response for an unknown path."""

    def initial(self, request: Request, *args: Any, **kwargs: Any) -> None:
        super().initial(request, *args, **kwargs)  # checks the credentials
        raise NotFound(f"No such path. See {reverse('docs')}.")


@csrf_exempt  # like the view itself, which changes nothing
@vary_on_headers("Accept", "Accept-Language")
def not_found(request: HttpRequest) -> HttpResponseBase:
    """Render a 404 page for browsers, and a problem document for other clients.

    NotFoundView is not routed directly, because it would then appear in the breadcrumbs of the browsable API.
    """
    if not _prefers_html(request):
        return NotFoundView.as_view()(request)
    with i18n.activate_language(request):
        detail = gettext("There is nothing at this address. Check that the link is complete.")
        return views.render_error_page(request, detail, status=HTTPStatus.NOT_FOUND)


def handler400(request: HttpRequest, exception: Exception) -> HttpResponse:
    """Render an error that was raised outside of REST framework, by Django, middleware or a form."""
    if isinstance(exception, WrappedAPIError):
        if not _prefers_html(request):
            return problem_response(request, exception.error)
        with i18n.activate_language(request):
            return views.render_exception(request, exception.error)
    if isinstance(exception, FORM_LIMIT_ERRORS):  # not as a page, which would read the query string again
        return problem_response(request, build_form_limit_error(exception))
    if isinstance(exception, DisallowedHost):
        return problem_response(
            request, InvalidRequest("Unknown Host header. Add the name to ALLOWED_HOSTS to serve it.")
        )
    return problem_response(request, InvalidRequest())


def handler500(request: HttpRequest) -> HttpResponse:
    """Log an unhandled exception, and render a 500 response."""
    logger.error("Unhandled exception", exc_info=sys.exc_info())
    detail = "This is a bug in the server. Its log has the details under this request_id."
    response = problem_response(request, APIException(detail))
    if not _prefers_html(request):
        return response
    with i18n.activate_language(request):
        detail = gettext(
            "Something went wrong on our side. If it happens again, tell the people who run this site that the error "
            "was %(id)s."
        )
        return views.render_error_page(
            request, detail % {"id": request_context.request_id.get()}, status=response.status_code
        )


def _prefers_html(request: HttpRequest) -> bool:
    try:
        return request.get_preferred_type([JSONRenderer.media_type, HTML_MEDIA_TYPE]) == HTML_MEDIA_TYPE
    except ValueError:  # the header is too long, or has a parameter in an unknown encoding
        return False
