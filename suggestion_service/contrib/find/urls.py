"""URLs of the page "Find a time"."""

from django.urls import path

from suggestion_service.contrib.find.views import FindView

urlpatterns = [path("find", FindView.as_view(), name="find")]
