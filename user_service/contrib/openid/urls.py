"""URLs for logging in at the OpenID provider."""

from django.urls import path

from user_service.contrib.openid import views

urlpatterns = [
    path("login", views.LoginView.as_view(), name="login"),
    path("login/callback", views.ProviderCallbackView.as_view(), name="login-callback"),
    path("login/provider", views.ProviderLoginView.as_view(), name="login-provider"),
    path("logout", views.LogoutView.as_view(), name="logout"),
]
