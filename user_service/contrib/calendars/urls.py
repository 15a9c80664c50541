"""URL patterns of the calendars API."""

from django.urls import path

from user_service.contrib.calendars import views

urlpatterns = [
    path("users/<path:email>/busy", views.BusyTimesView.as_view(), name="busy"),
    path("users/<path:email>/calendars", views.CalendarListView.as_view(), name="calendars"),
    path("users/<path:email>/calendars/<word:name>", views.CalendarDetailView.as_view(), name="calendar"),
    path("users/<path:email>/calendars/<word:name>/refresh", views.CalendarRefreshView.as_view(), name="refresh"),
]
