"""Template context processors."""

from typing import Any

from django.conf import settings
from django.http import HttpRequest
from django.templatetags.static import static

from common.api.authentication import VISIT_COOKIE
from common.web import links
from common.web.i18n import get_language_tag


def site_context(request: HttpRequest) -> dict[str, Any]:
    """Add the variables that the base template and the browsable API need.

    - `pages`: the URL of each page by name, or "" if the page is not available.
    - `preview_image_url`: the Open Graph image that chat apps show next to a link.
    - `language`: the `lang` attribute of the page, by which scripts format dates and times.
    - `visit`: the value by which page-cache.js notices a logout, or "" if nobody has logged in since the last one.
    """
    pages = {name: links.get_page_url(request, name) for name in settings.PAGES}
    pages["login"] = "" if settings.IS_OPEN else links.LOGIN_PATH
    return {
        "pages": pages,
        "preview_image_url": request.build_absolute_uri(static("common/preview.png")),
        "conflicts_query": links.CONFLICTS_QUERY,
        "language": get_language_tag(),
        "visit": request.COOKIES.get(VISIT_COOKIE, ""),
    }
