"""The people whom *Find a time* suggests as attendees."""

from django.http import HttpRequest, JsonResponse
from django.utils.cache import patch_vary_headers

from common.web.links import get_public_origins
from common.web.views import PageView
from user_service.access.permissions import get_caller
from user_service.contrib.meetings.services.agenda import get_contacts


class ContactsView(PageView):
    """List the people from the visitor's own meetings, for a script of a page that suggestion-service serves."""

    def get(self, request: HttpRequest) -> JsonResponse:
        contacts = [{"email": user.email, "name": user.name} for user in get_contacts(get_caller(request))]
        response = JsonResponse({"results": contacts}, headers={"Cache-Control": "no-store"})
        patch_vary_headers(response, ["Origin"])
        origin = request.headers.get("Origin", "")
        if origin in get_public_origins(request):  # only our own services may read this with the visitor's session
            response.headers["Access-Control-Allow-Origin"] = origin
            response.headers["Access-Control-Allow-Credentials"] = "true"
        return response
