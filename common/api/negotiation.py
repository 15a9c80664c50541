"""Content negotiation."""

from collections.abc import Sequence
from typing import Any

from django.http import Http404
from django.utils.http import parse_header_parameters
from rest_framework.exceptions import NotAcceptable
from rest_framework.negotiation import DefaultContentNegotiation
from rest_framework.renderers import BaseRenderer
from rest_framework.request import Request
from rest_framework.settings import api_settings

from common.exceptions import PROBLEM_MEDIA_TYPE

HTML_MEDIA_TYPE = "text/html"
# Generated clients accept the media types that an operation declares. For a 204, that is only the one of errors.
_ANY_FORMAT = ("", "*/*", PROBLEM_MEDIA_TYPE)


class ContentNegotiation(DefaultContentNegotiation):
    """REST framework's negotiation, except that `?format=` overrides `Accept`, and an empty `format` is an error."""

    def select_renderer(  # type: ignore[override]  # REST framework passes a list
        self, request: Request, renderers: Sequence[BaseRenderer], format_suffix: str | None = None
    ) -> Any:
        """Return a renderer and its media type.

        Raises:
            Http404: The `format` parameter is unknown.
            NotAcceptable: No renderer matches the Accept header.
        """
        requested_format = None
        if request.META.get("QUERY_STRING"):
            requested_format = request.query_params.get(api_settings.URL_FORMAT_OVERRIDE)
        default = renderers[0]
        accept = request.META.get("HTTP_ACCEPT", "")
        if requested_format is None and (accept in _ANY_FORMAT or accept == default.media_type):
            # This is also a shortcut for typical API clients: full negotiation takes a tenth of a small request's time.
            return default, default.media_type
        if requested_format == "":
            raise Http404
        try:
            renderer, media_type = super().select_renderer(request, renderers, format_suffix)
        except NotAcceptable:
            if not requested_format:
                raise
            renderer = self.filter_renderers(renderers, requested_format)[0]
            return renderer, renderer.media_type
        try:
            parse_header_parameters(media_type)  # as the renderer will
        except ValueError:  # REST framework has copied the parameters of a wildcard without their quotes
            return renderer, renderer.media_type
        return renderer, media_type


def wants_html(request: Request) -> bool:
    """Return whether HTML was negotiated. Before negotiation, return False."""
    renderer = getattr(request, "accepted_renderer", None)
    return renderer is not None and renderer.media_type == HTML_MEDIA_TYPE
