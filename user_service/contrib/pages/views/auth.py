"""Extend the logout with the cookies of events."""

from django.http import HttpRequest, HttpResponse

from user_service.contrib.openid import views as openid_views
from user_service.contrib.pages import cookies, upgrades


class LogoutView(openid_views.LogoutView):
    """End the session. `forget` also deletes the cookies of all recent events."""

    def post(self, request: HttpRequest) -> HttpResponse:
        response = super().post(request)
        upgrades.delete_login_keys(request, response)
        if "forget" in request.POST:
            cookies.forget_events(request, response)
        return response
