"""The endpoint that serves the OpenAPI document."""

from typing import Any, ClassVar

from django.conf import settings
from django.http import HttpResponse
from django.utils import translation
from drf_spectacular.generators import SchemaGenerator
from drf_spectacular.settings import spectacular_settings
from drf_spectacular.utils import extend_schema
from drf_spectacular.views import SpectacularAPIView
from rest_framework.request import Request


class SchemaView(SpectacularAPIView):
    """Builds the document once for each format. All callers get the same one, so the generator sees no request."""

    documents: ClassVar[dict[str, str | bytes]] = {}  # by format. Pass a dictionary of its own to each `as_view`.

    @extend_schema(exclude=True)
    def get(self, request: Request, *args: Any, **kwargs: Any) -> HttpResponse:
        renderer = request.accepted_renderer
        if renderer.format not in self.documents:
            with translation.override(settings.LANGUAGE_CODE):
                schema = SchemaGenerator().get_schema(public=True)  # type: ignore[no-untyped-call]
                self.documents[renderer.format] = renderer.render(schema, renderer.media_type, {})
        content_type = f"{renderer.media_type}; charset={renderer.charset}" if renderer.charset else renderer.media_type
        disposition = f'inline; filename="{spectacular_settings.TITLE}.{renderer.format}"'
        return HttpResponse(self.documents[renderer.format], content_type, headers={"Content-Disposition": disposition})
