"""Calendars: the forms that add one, whether each can be read, and the way to Google or Microsoft and back."""

from http import HTTPStatus
from typing import Any, ClassVar
from urllib.parse import urlencode
from zoneinfo import ZoneInfo

from django import forms
from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.shortcuts import render
from django.utils.translation import gettext, gettext_lazy
from rest_framework.exceptions import APIException, NotFound, ParseError, PermissionDenied

from common.contrib.people.forms import SerializerForm
from common.domain import timezones
from common.domain.timezones import to_local
from common.middleware import CSP_SELF, set_security_headers
from common.web.views import PageView, format_exception
from user_service.access.permissions import is_owner
from user_service.contrib.bookings.links import build_feed_url
from user_service.contrib.bookings.services import renew_feed_secret
from user_service.contrib.calendars import exceptions, models, services
from user_service.contrib.calendars import store as calendars
from user_service.contrib.calendars.connect import services as connections
from user_service.contrib.calendars.connect.providers import get_authorization_origins, get_configured_kinds
from user_service.contrib.calendars.models import ACCOUNT_KINDS, GOOGLE, MICROSOFT, OAUTH_KINDS
from user_service.contrib.calendars.parsers import read_calendar_file
from user_service.contrib.calendars.sandbox.clients.oauth import PROVIDER_NAMES
from user_service.contrib.calendars.serializers import INVALID_NAME, NAME_PATTERN, NewCalendarSerializer
from user_service.contrib.pages.views.week import find_owner, link_week, week_path

SOURCES = {
    models.BUSY: gettext_lazy("Sent by an app"),
    models.UPLOAD: gettext_lazy("Uploaded file"),
    models.FEED: gettext_lazy("Link to"),
    models.CALDAV: gettext_lazy("Account at"),
    **PROVIDER_NAMES,
}
STATES = {
    models.WAITING: gettext_lazy("Being read. This takes a few seconds"),
    models.OK: gettext_lazy("Up to date"),
    models.FAILING: gettext_lazy("Can’t be read"),
    models.REFUSED: gettext_lazy("Refused. To try again, choose “Read now”"),
}
FILE_STATES = STATES | {
    models.OK: gettext_lazy("Read"),
    models.REFUSED: gettext_lazy("Can’t be read. Remove it, or upload another file"),
}
ONLY_OWNER_CONNECTS = gettext_lazy(
    "Only the owner of this calendar can connect it: you would share your own. Send them the link."
)
_PLAIN = {"autocomplete": "off", "autocapitalize": "none", "spellcheck": "false"}


class CalendarForm(SerializerForm):
    """A new calendar of some `kind`. It replaces one of the same name only if the user confirms that."""

    kind: ClassVar[str]
    title: ClassVar[Any]
    button: ClassVar[Any] = gettext_lazy("Add")
    taken = {exceptions.CalendarExists: "name"}

    name = forms.CharField(
        label=gettext_lazy("Name"),
        initial=gettext_lazy("Calendar"),
        widget=forms.TextInput({"autocomplete": "off"}),
    )
    is_free = forms.BooleanField(label=gettext_lazy("I’m free during tentative events"), required=False)
    may_replace = forms.BooleanField(label=gettext_lazy("Replace the calendar that has this name"), required=False)

    field_order = ["name", "url", "username", "password", "owner", "file", "is_free", "may_replace"]

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs | {"auto_id": f"{self.kind}_%s"})

    def clean_name(self) -> str:
        name: str = self.cleaned_data["name"]
        if not NAME_PATTERN.fullmatch(name):
            raise forms.ValidationError(INVALID_NAME)
        return name

    def store(self, email: str) -> None:
        """Store the calendar for a user. Raise what the services raise."""
        raise NotImplementedError

    @property
    def calendar(self) -> models.Calendar:
        """The calendar, without its content or address."""
        tentative = models.FREE if self.cleaned_data.get("is_free") else models.BUSY
        name, owner = self.cleaned_data["name"], self.cleaned_data.get("owner", "")
        return models.Calendar(name=name, kind=self.kind, tentative=tentative, owner=owner)

    @property
    def check(self) -> services.Precondition:
        return services.allow_overwrite if self.cleaned_data["may_replace"] else services.forbid_overwrite


class ConnectForm(CalendarForm):
    """An account at a provider, where the user has to agree next."""

    button = gettext_lazy("Connect")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["name"].initial = PROVIDER_NAMES[self.kind]

    def store(self, email: str) -> None:
        connections.save_connection(email, self.calendar, check=self.check)


class GoogleForm(ConnectForm):
    """Google does not say which events are tentative."""

    kind = GOOGLE
    title = PROVIDER_NAMES[GOOGLE]
    is_free = None  # type: ignore[assignment]  # Django removes the field


class MicrosoftForm(ConnectForm):
    """Work and personal accounts."""

    kind = MICROSOFT
    title = f"{PROVIDER_NAMES[MICROSOFT]} or Outlook.com"


class SourceForm(CalendarForm):
    """A calendar that is read again and again. Its `secret` fields are stored encrypted."""

    secret: ClassVar[tuple[str, ...]] = ("url",)

    owner = forms.CharField(
        label=gettext_lazy("Your email address there"),
        required=False,
        help_text=gettext_lazy(
            "Only if it’s a different one. Meetings that you declined with it don’t count. Separate several by commas."
        ),
        widget=forms.EmailInput(_PLAIN | {"multiple": True}),
    )

    def clean(self) -> None:
        if not self.errors:
            owner = self.cleaned_data["owner"]
            self.secrets = {name: self.cleaned_data[name] for name in self.secret}
            data = {"kind": self.kind, **self.secrets} | ({"owner": owner} if owner else {})
            self.cleaned_data["owner"] = self.validate_with(NewCalendarSerializer, data).get("owner", "")

    def store(self, email: str) -> None:
        services.save_source(email, self.calendar, self.secrets, check=self.check)


class FeedForm(SourceForm):
    """A calendar file at a URL."""

    kind = models.FEED
    title = gettext_lazy("Google, Outlook and others, by link")

    url = forms.CharField(
        label=gettext_lazy("Link"),
        help_text=gettext_lazy(
            "It starts with https: or webcal:. In Google Calendar it is the “secret address in iCal format”, in "
            "Outlook the ICS link of a published calendar."
        ),
        widget=forms.URLInput(_PLAIN),
    )


class CaldavForm(SourceForm):
    """All calendars of an account."""

    kind = models.CALDAV
    title = gettext_lazy("iPhone, Nextcloud and others, by CalDAV")
    secret = ("url", "username", "password")

    url = forms.CharField(
        label=gettext_lazy("Server"),
        help_text=gettext_lazy(
            "Such as https://caldav.icloud.com, or your Nextcloud. All your calendars there count, unless you choose "
            "some later."
        ),
        widget=forms.URLInput(_PLAIN),
    )
    username = forms.CharField(label=gettext_lazy("User name"), widget=forms.TextInput(_PLAIN))
    password = forms.CharField(
        label=gettext_lazy("Password"),
        help_text=gettext_lazy("Use an app password, which you can revoke there."),
        strip=False,
        widget=forms.PasswordInput({"autocomplete": "new-password"}),
    )


class UploadForm(CalendarForm):
    """A calendar file, read once."""

    kind = models.UPLOAD
    title = gettext_lazy("From a file")

    file = forms.FileField(
        label=gettext_lazy("File"),
        help_text=gettext_lazy("An .ics file. After changes, upload it again."),
        widget=forms.FileInput({"accept": ".ics,text/calendar"}),
    )

    def clean_file(self) -> bytes:
        try:
            return read_calendar_file(self.cleaned_data["file"])
        except APIException as fault:
            raise forms.ValidationError(format_exception(fault)) from None

    def store(self, email: str) -> None:
        services.save_upload(email, self.calendar, self.cleaned_data["file"], check=self.check)


FORMS: dict[str, type[CalendarForm]] = {
    form.kind: form for form in (GoogleForm, MicrosoftForm, FeedForm, CaldavForm, UploadForm)
}


class CalendarsPageView(PageView):
    """The calendars of one user, and the forms that add more."""

    def get(self, request: HttpRequest, email: str) -> HttpResponse:
        email = find_owner(request, email)
        if not (name := request.GET.get("choose")):
            return show_calendars(request, email)
        check_owner(request, email)
        user, calendar = calendars.get_calendar(email, name, ACCOUNT_KINDS)
        if calendar.kind in OAUTH_KINDS and not connections.has_list_permission(calendar, user):
            return HttpResponseRedirect(f"{connections.build_connect_path(email, calendar)}&lists")
        return show_calendars(request, email, choosing=(name, connections.list_choices(email, name)))

    def post(self, request: HttpRequest, email: str) -> HttpResponse:
        """Add, read or remove a calendar, choose those of an account that count, or renew the address of bookings."""
        email = find_owner(request, email)
        saved = f"{week_path(email)}/calendars#saved"
        if name := request.POST.get("choose"):
            check_owner(request, email)
            connections.select_calendars(email, name, request.POST.getlist("counts"))
            return HttpResponseRedirect(saved)
        if "feed" in request.POST:
            renew_feed_secret(email, request.POST["feed"])
            return HttpResponseRedirect(f"{week_path(email)}/calendars#bookings")
        for action, act in (("read", services.refresh_calendar), ("remove", connections.remove_calendar)):
            if name := request.POST.get(action):
                if not NAME_PATTERN.fullmatch(name):
                    raise ParseError(INVALID_NAME)
                act(email, name)
                return HttpResponseRedirect(saved)
        if request.POST.get("add") not in FORMS:
            raise ParseError(f"Unknown kind of calendar. Known kinds: {', '.join(FORMS)}.")
        form = FORMS[request.POST["add"]](request.POST, request.FILES)
        form.save(lambda: form.store(email))
        if form.errors:
            return show_calendars(request, email, form)
        is_connected_next = form.kind in OAUTH_KINDS and is_owner(request, email)
        return HttpResponseRedirect(
            connections.build_connect_path(email, form.calendar) if is_connected_next else saved
        )


def check_owner(request: HttpRequest, email: str, message: Any = connections.ONLY_OWNER_CHOOSES) -> None:
    """Raise PermissionDenied for administrators and programs."""
    if not is_owner(request, email):
        raise PermissionDenied(message)


def show_calendars(
    request: HttpRequest,
    email: str,
    sent: CalendarForm | None = None,
    choosing: tuple[str, list[connections.CalendarChoice]] | None = None,
) -> HttpResponse:
    """Return the page, with the form and its errors. It has no list if the store is down.

    `choosing` has the name of a connected account, and its calendars to choose from.
    """
    kinds = {models.UPLOAD}
    if settings.CALENDAR_KEYS:  # links and passwords need them
        kinds = {*FORMS} - {*OAUTH_KINDS} | {*get_configured_kinds()}
    forms = [sent if sent and sent.kind == kind else form() for kind, form in FORMS.items() if kind in kinds]
    context: dict[str, Any] = {"sent": sent, "forms": forms, "choosing": choosing, **link_week(email)}
    status = sent.status if sent else HTTPStatus.OK
    if status != HTTPStatus.SERVICE_UNAVAILABLE:
        user, stored = calendars.get_user_calendars(email)
        zone = timezones.get_timezone(user.timezone)
        is_own = is_owner(request, email)
        seen = [calendar if is_own else calendar.hide_names() for calendar in stored.values()]
        lines = [describe_calendar(email, calendar, zone, is_own=is_own) for calendar in seen]
        context |= {"timezone": user.timezone, "lines": lines, "feed": build_feed_url(request, user), "user": user}
    response = render(request, "user_service/calendars.html", context, status=status)
    # The form may contain the URL of a feed, which is a secret.
    response.headers["Cache-Control"] = "no-store"
    # Browsers check the redirects of forms, too.
    set_security_headers(response, forms=" ".join([CSP_SELF, *get_authorization_origins()]))
    return response


def describe_calendar(email: str, calendar: models.Calendar, zone: ZoneInfo, *, is_own: bool) -> dict[str, Any]:
    """Describe a calendar. Files are read again every day too, but not shown so: they do not change."""
    source = f"{SOURCES[calendar.kind]} {calendar.host or calendar.account}".strip()
    state = (FILE_STATES if calendar.kind == models.UPLOAD else STATES)[calendar.state]
    is_waiting = calendar.state == models.WAITING and calendar.next_read is None
    needs_consent = calendar.kind in OAUTH_KINDS and (calendar.state == models.REFUSED or is_waiting)
    can_be_read_again = calendar.kind in (models.FEED, models.CALDAV, *OAUTH_KINDS) and not needs_consent
    next_read = calendar.next_read if can_be_read_again and calendar.state != models.WAITING else None
    is_listed = calendar.kind in OAUTH_KINDS or (calendar.kind == models.CALDAV and calendar.as_of is not None)
    can_choose = is_listed and is_own and not needs_consent
    no_access = (
        gettext("Not connected") if is_own else gettext("Not connected. Only its owner can connect it, on this page")
    )
    return {
        "calendar": calendar,
        "source": gettext("Times on which your events have agreed")
        if calendar.name == models.RESERVATIONS_CALENDAR
        else source,
        "state": no_access if needs_consent else state,
        "is_bad": calendar.state in (models.FAILING, models.REFUSED),
        "read_at": None if calendar.as_of is None else to_local(calendar.as_of, zone),
        "next_read": None if next_read is None else to_local(next_read, zone),
        "is_tentative_free": calendar.tentative == models.FREE,
        "can_be_read_again": can_be_read_again,
        "can_be_removed": calendar.name != models.RESERVATIONS_CALENDAR,
        "connect_path": connections.build_connect_path(email, calendar) if needs_consent and is_own else "",
        "choose_path": f"?{urlencode({'choose': calendar.name})}" if can_choose else "",
    }


class ConnectView(PageView):
    """Send the browser to the provider, which leads back to `ConnectedView`."""

    http_method_names = ["get"]

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        kind = _check_kind(kwargs["kind"])
        email, name = find_owner(request, request.GET.get("email", "")), request.GET.get("calendar", "")
        check_owner(request, email, ONLY_OWNER_CONNECTS)
        return connections.start_consent(request, email, name, kind, lists="lists" in request.GET)


class ConnectedView(PageView):
    """Complete the connection. Only the browser that began it can, logged in as the owner of the calendar.

    Otherwise an attacker could trick others into connecting their calendars to the attacker's account.
    """

    http_method_names = ["get"]

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        consent = connections.consume_consent(request, _check_kind(kwargs["kind"]))
        email = find_owner(request, consent.email)
        check_owner(request, email, ONLY_OWNER_CONNECTS)
        then = f"?{urlencode({'choose': consent.calendar})}" if connections.complete_consent(consent) else "#saved"
        return HttpResponseRedirect(f"{week_path(email)}/calendars{then}")


def _check_kind(kind: str) -> str:
    if kind not in OAUTH_KINDS:
        raise NotFound(gettext("Nothing is connected here but Google Calendar and Microsoft 365."))
    return kind
