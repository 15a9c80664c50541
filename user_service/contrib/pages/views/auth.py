"""Extend the logout with the cookies of events."""

from django.http import HttpRequest, HttpResponse

from user_service.contrib.openid import views as openid_views
from user_service.contrib.pages import cookies


class LogoutView(openid_views.LogoutView):
    """End the session, and delete the browser's lists of recent events. The keys of guests stay."""

    def post(self, request: HttpRequest) -> HttpResponse:
        response = super().post(request)
        cookies.forget_events(request, response)
        return response
