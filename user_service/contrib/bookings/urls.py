"""URLs of bookings."""

from django.urls import path

from user_service.contrib.bookings.views import BookingDetailView, BookingFeedView, BookingListView, MeetingListView

urlpatterns = [
    path("users/<path:email>/bookings/<word:secret>", BookingFeedView.as_view(), name="feed"),
    path("users/<path:email>/meetings", MeetingListView.as_view(), name="meetings"),
    path("bookings", BookingListView.as_view(), name="bookings"),
    path("bookings/<str:booking_id>", BookingDetailView.as_view(), name="booking"),
]
