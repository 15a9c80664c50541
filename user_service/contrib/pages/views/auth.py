"""Extend the logout with the cookies of events."""

from django.http import HttpRequest, HttpResponse

from user_service.contrib.openid import views as openid_views
from user_service.contrib.pages import cookies


class LogoutView(openid_views.LogoutView):
    """End the session, and delete the keys of the events that it created. `forget` deletes those of all recent ones."""

    def post(self, request: HttpRequest) -> HttpResponse:
        response = super().post(request)
        cookies.forget_organizer_keys(request, response)
        if "forget" in request.POST:
            cookies.forget_events(request, response)
        return response
