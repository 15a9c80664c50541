"""Renderers for JSON and for preformatted content."""

from collections.abc import Mapping
from typing import Any

import orjson
from rest_framework import renderers

RendererContext = Mapping[str, Any]

_encode_other_types = renderers.JSONRenderer.encoder_class().default


class JSONRenderer(renderers.JSONRenderer):
    """Renders JSON with orjson, or with the standard library if the client requests indentation."""

    def render(
        self, data: Any, accepted_media_type: str | None = None, renderer_context: RendererContext | None = None
    ) -> Any:
        media_type, context = accepted_media_type or "", renderer_context or {}
        may_indent = ";" in media_type or "indent" in context  # cheaper than get_indent()
        if data is None or (may_indent and self.get_indent(media_type, context)):
            return super().render(data, accepted_media_type, renderer_context)
        return orjson.dumps(data, default=_encode_other_types)


class PassthroughRenderer(renderers.BaseRenderer):
    """The base for formats that the view has already rendered."""

    def render(self, data: Any, *args: Any, **kwargs: Any) -> Any:
        return data


class PrometheusRenderer(PassthroughRenderer):
    """The Prometheus text format."""

    media_type = "text/plain"
    format = "prometheus"
