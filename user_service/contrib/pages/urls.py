"""URLs of the pages for people."""

from django.urls import path

from user_service.contrib.pages.cookies import KeyPageView
from user_service.contrib.pages.views.auth import CallbackView, LoginView, LogoutView, ProviderLoginView, TokensPageView
from user_service.contrib.pages.views.bookings import BookView, InvitePageView
from user_service.contrib.pages.views.calendars import CalendarsPageView, ConnectedView, ConnectView
from user_service.contrib.pages.views.events import ChangeEventView, NewEventView, StartView
from user_service.contrib.pages.views.overrides import OverridesPageView
from user_service.contrib.pages.views.participants import AnswerPageView
from user_service.contrib.pages.views.schedule import AbsencePageView, EventFileView, PeoplePageView, SlotPageView
from user_service.contrib.pages.views.subscriptions import MailPageView
from user_service.contrib.pages.views.week import JoinView, WeekView

urlpatterns = [
    path("event/book", BookView.as_view(), name="event-book"),
    path("event/new", NewEventView.as_view(), name="event-new"),
    path("event/<event:event_id>", AnswerPageView.as_view(), name="event-page"),
    path("event/<event:event_id>/absences", AbsencePageView.as_view(), name="event-page-absences"),
    path("event/<event:event_id>/calendar", EventFileView.as_view(), name="event-page-calendar"),
    path("event/<event:event_id>/change", ChangeEventView.as_view(), name="event-page-change"),
    path("event/<event:event_id>/invite", InvitePageView.as_view(), name="event-page-invite"),
    path("event/<event:event_id>/key", KeyPageView.as_view(), name="event-page-key"),
    path("event/<event:event_id>/mail", MailPageView.as_view(), name="event-page-mail"),
    path("event/<event:event_id>/people", PeoplePageView.as_view(), name="event-page-people"),
    path("event/<event:event_id>/slot", SlotPageView.as_view(), name="event-page-slot"),
    path("login", LoginView.as_view(), name="login"),
    path("login/tokens", TokensPageView.as_view(), name="tokens-page"),
    path("login/callback", CallbackView.as_view(), name="login-callback"),
    path("login/provider", ProviderLoginView.as_view(), name="login-provider"),
    path("connect/<str:kind>", ConnectView.as_view(), name="connect"),
    path("connect/<str:kind>/callback", ConnectedView.as_view(), name="connected"),
    path("logout", LogoutView.as_view(), name="logout"),
    path("start", StartView.as_view(), name="start"),
    path("week", JoinView.as_view(), name="join"),
    path("week/<path:email>/calendars", CalendarsPageView.as_view(), name="week-calendars"),
    path("week/<path:email>/dates", OverridesPageView.as_view(), name="week-dates"),
    path("week/<path:email>", WeekView.as_view(), name="week"),
]
