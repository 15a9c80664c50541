"""URL patterns of the pages."""

from django.urls import path

from user_service.contrib.pages.calendars.views import CalendarsPageView, ConnectCallbackView, ConnectView
from user_service.contrib.pages.overrides.views import OverridesPageView
from user_service.contrib.pages.views import (
    answers,
    auth,
    bookings,
    contacts,
    download,
    events,
    participants,
    reschedule,
    schedule,
    subscriptions,
    tokens,
)
from user_service.contrib.pages.week.views import JoinView, WeekView

urlpatterns = [
    path("event/book", bookings.BookingCreateView.as_view(), name="event-book"),
    path("event/new", events.EventCreateView.as_view(), name="event-new"),
    path("event/<event:event_id>", answers.EventDetailView.as_view(), name="event-page"),
    path("event/<event:event_id>/absences", participants.AbsenceView.as_view(), name="event-page-absences"),
    path("event/<event:event_id>/calendar", download.CalendarDownloadView.as_view(), name="event-page-calendar"),
    path("event/<event:event_id>/change", events.EventUpdateView.as_view(), name="event-page-change"),
    path("event/<event:event_id>/invite", bookings.InviteView.as_view(), name="event-page-invite"),
    path("event/<event:event_id>/key", participants.SwitchParticipantView.as_view(), name="event-page-key"),
    path("event/<event:event_id>/mail", subscriptions.SubscriptionView.as_view(), name="event-page-mail"),
    path("event/<event:event_id>/people", participants.ManageParticipantsView.as_view(), name="event-page-people"),
    path("event/<event:event_id>/reschedule", reschedule.RescheduleView.as_view(), name="event-page-reschedule"),
    path("event/<event:event_id>/slot", schedule.ScheduleView.as_view(), name="event-page-slot"),
    path("login/tokens", tokens.TokensPageView.as_view(), name="tokens-page"),
    path("connect/<str:kind>", ConnectView.as_view(), name="connect"),
    path("connect/<str:kind>/callback", ConnectCallbackView.as_view(), name="connected"),
    path("contacts", contacts.ContactsView.as_view(), name="contacts"),
    path("logout", auth.LogoutView.as_view(), name="logout"),
    path("start", events.StartView.as_view(), name="start"),
    path("week", JoinView.as_view(), name="join"),
    path("week/<path:email>/calendars", CalendarsPageView.as_view(), name="week-calendars"),
    path("week/<path:email>/dates", OverridesPageView.as_view(), name="week-dates"),
    path("week/<path:email>", WeekView.as_view(), name="week"),
]
