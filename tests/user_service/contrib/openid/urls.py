"""Minimal views for the login at a provider."""

from django.http import HttpRequest, HttpResponse, JsonResponse
from django.urls import path

from user_service.contrib.openid.services import begin, complete

NEXT = "/me?day=monday"


def begin_login(request: HttpRequest) -> HttpResponse:
    return begin(request, NEXT)


def complete_login(request: HttpRequest) -> HttpResponse:
    claims, next_path = complete(request)
    return JsonResponse({"sub": claims.subject, "email": claims.email, "next": next_path, "id": claims.token_id})


urlpatterns = [path("login/provider", begin_login), path("login/callback", complete_login)]
