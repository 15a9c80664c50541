"""URLs for the caller and their tokens."""

from django.urls import path

from user_service.access.views import MeView, TokenDetailView, TokenListView

urlpatterns = [
    path("me", MeView.as_view(), name="me"),
    path("tokens", TokenListView.as_view(), name="tokens"),
    path("tokens/<str:token_id>", TokenDetailView.as_view(), name="token"),
]
