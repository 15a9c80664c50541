"""URLs for the caller, their tokens and their session."""

from django.urls import path

from user_service.access.views import LoginView, LogoutView, MeView, TokenDetailView, TokenListView

urlpatterns = [
    path("me", MeView.as_view(), name="me"),
    path("tokens", TokenListView.as_view(), name="tokens"),
    path("tokens/<str:token_id>", TokenDetailView.as_view(), name="token"),
    path("login", LoginView.as_view(), name="login"),
    path("logout", LogoutView.as_view(), name="logout"),
]
