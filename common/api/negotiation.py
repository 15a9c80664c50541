"""Content negotiation."""

from collections.abc import Sequence
from typing import Any

from django.http import Http404
from rest_framework import renderers
from rest_framework.exceptions import NotAcceptable
from rest_framework.negotiation import DefaultContentNegotiation
from rest_framework.request import Request
from rest_framework.settings import api_settings

from common.api.renderers import (
    HTML_MEDIA_TYPE,
)


class ContentNegotiation(DefaultContentNegotiation):
    """REST framework's negotiation, except that `format` wins over `Accept`, and an empty `format` is unknown."""

    def select_renderer(  # type: ignore[override]  # REST framework passes a list
        self, request: Request, renderers: Sequence[renderers.BaseRenderer], format_suffix: str | None = None
    ) -> Any:
        """Return a renderer and its media type. Raise Http404 for an unknown `format`, or NotAcceptable."""
        first = renderers[0]
        has_query = bool(request.META.get("QUERY_STRING"))
        wanted = request.query_params.get(api_settings.URL_FORMAT_OVERRIDE) if has_query else None
        if wanted is None and request.META.get("HTTP_ACCEPT", "*/*") in ("*/*", first.media_type):
            return first, first.media_type  # what programs send; the whole negotiation takes a tenth of a small request
        if wanted == "":
            raise Http404
        try:
            return super().select_renderer(request, renderers, format_suffix)
        except NotAcceptable:
            if not wanted:
                raise
            renderer = self.filter_renderers(renderers, wanted)[0]
            return renderer, renderer.media_type


def wants_html(request: Request) -> bool:
    """Return whether HTML was negotiated. False before negotiation."""
    renderer = getattr(request, "accepted_renderer", None)
    return renderer is not None and renderer.media_type == HTML_MEDIA_TYPE
