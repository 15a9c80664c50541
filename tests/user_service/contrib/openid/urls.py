"""Minimal views for the login at a provider."""

from django.http import HttpRequest, HttpResponse, JsonResponse
from django.urls import path

from user_service.contrib.openid.services import complete_login, start_login

NEXT = "/me?day=monday"


def start_view(request: HttpRequest) -> HttpResponse:
    return start_login(request, NEXT)


def callback_view(request: HttpRequest) -> HttpResponse:
    claims, next_path = complete_login(request)
    return JsonResponse({"sub": claims.subject, "email": claims.email, "next": next_path, "id": claims.token_id})


urlpatterns = [path("login/provider", start_view), path("login/callback", callback_view)]
