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
from django.urls import resolve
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

from common import metrics, request_context
from common.api import authentication
from common.api.exceptions import InvalidRequest, WrappedAPIError
from common.api.handlers import problem_response
from common.api.renderers import HTML_MEDIA_TYPE, JSONRenderer, PrometheusRenderer
from common.api.views import PublicView, ServiceView
from common.clients import HEALTHY
from common.health import get_health_report
from common.serializers import HealthSerializer, LiveSerializer
from common.web import i18n, views
from common.web import links as web_links

logger = logging.getLogger("common.api.exception_handler")  # the name that log filters of operators know


class RootView(PublicView, ServiceView):
    """The root: links to the calls of the service. `examples` are URLs to try, by their description."""

    links: ClassVar[dict[str, str]] = {}
    examples: dict[str, str] = {}

    @property
    def description(self) -> str:
        return str(spectacular_settings.DESCRIPTION).partition("\n\n")[0]

    @extend_schema(exclude=True)
    def get(self, request: Request) -> HttpResponseBase:
        """Return the name of the service, and links. Lead people who open the plain address to the start page."""
        start = web_links.get_page_url(request, "start")
        if start and not request.query_params and web_links.is_first_visit(request):
            return HttpResponseRedirect(start)
        links = {"docs": "/docs", "schema": "/schema", "health": "/health", **_keep_existing(self.links)}
        self.examples = _keep_existing(self.examples)
        urls = {name: request.build_absolute_uri(path) for name, path in links.items()}
        return Response({"service": settings.SERVICE_NAME, **urls})


def _keep_existing(links: dict[str, str]) -> dict[str, str]:
    """Leave out links to additions that this service does not have."""
    return {name: link for name, link in links.items() if resolve(urlsplit(link).path).url_name != "not-found"}


class MetricsView(PublicView, ServiceView):
    """Metrics for Prometheus."""

    renderer_classes = [PrometheusRenderer]

    @extend_schema(exclude=True)
    def get(self, request: Request) -> Response:
        return Response(metrics.render_metrics(), content_type=CONTENT_TYPE_PLAIN_0_0_4)


class NotFoundView(ServiceView):
    """There is nothing at this address."""

    http_method_names = ["options"]

    def initial(self, request: Request, *args: Any, **kwargs: Any) -> None:
        super().initial(request, *args, **kwargs)  # checks the credentials
        raise NotFound("No such path. See /docs.")


@csrf_exempt  # like the view itself, which changes nothing
@vary_on_headers("Accept", "Accept-Language")
def not_found(request: HttpRequest) -> HttpResponseBase:
    """Return a page to browsers, else call NotFoundView: by itself, it would be in the breadcrumbs of other pages."""
    if not _is_browser(request):
        return NotFoundView.as_view()(request)
    with i18n.activate_language(request):
        detail = gettext("There is nothing at this address. Check that the link is complete.")
        return views.render_error_page(request, detail, status=HTTPStatus.NOT_FOUND)


def handler400(request: HttpRequest, exception: Exception) -> HttpResponse:
    """Answer a request that Django refuses, or a body that a form cannot read: browsers get a page."""
    if isinstance(exception, WrappedAPIError):
        if not _is_browser(request):
            return problem_response(request, exception.fault)
        with i18n.activate_language(request):
            return views.render_exception(request, exception.fault)
    if isinstance(exception, DisallowedHost):
        return problem_response(
            request, InvalidRequest("Unknown Host header. Add the name to ALLOWED_HOSTS to serve it.")
        )
    return problem_response(request, InvalidRequest())


def handler500(request: HttpRequest) -> HttpResponse:
    """Answer a bug, and log its traceback. Browsers get a page."""
    logger.error("Unhandled exception", exc_info=sys.exc_info())
    detail = "This is a bug in the server. Its log has the details under this request_id."
    answer = problem_response(request, APIException(detail))
    if not _is_browser(request):
        return answer
    with i18n.activate_language(request):
        detail = gettext(
            "Something went wrong on our side. If it happens again, tell the people who run this site that the error "
            "was %(id)s."
        )
        return views.render_error_page(
            request, detail % {"id": request_context.request_id.get()}, status=answer.status_code
        )


def _is_browser(request: HttpRequest) -> bool:
    return request.get_preferred_type([JSONRenderer.media_type, HTML_MEDIA_TYPE]) == HTML_MEDIA_TYPE


class MeView(ServiceView):
    """Who you are, according to user-service."""

    @extend_schema(exclude=True)
    def get(self, request: Request) -> Response:
        return Response(authentication.fetch_caller(), headers={"Cache-Control": "no-store"})


class LoginRedirectView(View):
    """Redirect to the login of user-service, which leads back here."""

    def get(self, request: HttpRequest) -> HttpResponse:
        public = web_links.get_public_url(request, "user-service")
        if not public:
            detail = "Login is at user-service, but USER_SERVICE_PUBLIC_URL is not set."
            return views.render_error_page(request, detail, status=HTTPStatus.NOT_FOUND)
        wanted = web_links.get_next_url(request)
        if not wanted:
            return HttpResponseRedirect(f"{public}{web_links.LOGIN_PATH}")
        # The session belongs to one host name: come back under the name that user-service knows.
        own = web_links.get_public_url(request, settings.SERVICE_NAME) or request.build_absolute_uri("/")
        return HttpResponseRedirect(
            f"{public}{web_links.LOGIN_PATH}?{urlencode({web_links.NEXT_PARAM: urljoin(own, wanted)})}"
        )


class HealthView(PublicView, ServiceView):
    """The health of this service and its dependencies."""

    @extend_schema(
        operation_id="health",
        responses={
            200: OpenApiResponse(HealthSerializer, description="Everything is healthy."),
            503: OpenApiResponse(HealthSerializer, description="A dependency is not healthy."),
        },
    )
    def get(self, request: Request) -> Response:
        """Return the health of this service and of all that it depends on.

        The answer comes within 3 s, even if a dependency hangs.
        """
        result = get_health_report()
        healthy = result["status"] == HEALTHY
        return Response(result, status=HTTPStatus.OK if healthy else HTTPStatus.SERVICE_UNAVAILABLE)


class LiveView(PublicView, ServiceView):
    """Whether this process responds."""

    @extend_schema(operation_id="live", responses=LiveSerializer)
    def get(self, request: Request) -> Response:
        """Return whether this process responds.

        Dependencies do not matter. Use this check to restart containers, and never /health.
        """
        return Response({"service": settings.SERVICE_NAME, "status": HEALTHY})
