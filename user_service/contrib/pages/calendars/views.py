"""Manage a user's calendars, and connect accounts at Google and Microsoft."""

from http import HTTPStatus
from typing import Any
from urllib.parse import quote, urlencode

from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.shortcuts import render
from django.utils.decorators import method_decorator
from django.utils.translation import gettext, gettext_lazy
from django.views.decorators.csrf import csrf_exempt, csrf_protect
from rest_framework.exceptions import NotFound, ParseError, PermissionDenied

from common.contrib.pages.forms import SerializerForm
from common.domain import timezones
from common.exceptions import BodyTooLarge, WrappedAPIError
from common.web.security import CSP_SELF, set_security_headers
from common.web.views import PageView, format_exception
from user_service.access.permissions import is_owner
from user_service.contrib.bookings.links import build_feed_url
from user_service.contrib.bookings.services.feeds import renew_feed_secret
from user_service.contrib.calendars import services as calendar_services
from user_service.contrib.calendars import store as calendar_store
from user_service.contrib.calendars.connect import services as connections
from user_service.contrib.calendars.connect.providers import get_authorization_origins
from user_service.contrib.calendars.connect.selection import has_list_permission, list_choices, select_calendars
from user_service.contrib.calendars.exceptions import CalendarListUnavailable
from user_service.contrib.calendars.models import ACCOUNT_KINDS, OAUTH_KINDS, RESERVATIONS_CALENDAR, CalendarKind
from user_service.contrib.calendars.serializers import INVALID_NAME, NAME_PATTERN
from user_service.contrib.pages.calendars.context import build_calendar_row
from user_service.contrib.pages.calendars.forms import (
    FORM_CLASSES,
    PasswordForm,
    UploadForm,
    get_available_form_classes,
)
from user_service.contrib.pages.paths import build_navigation_context, calendars_path
from user_service.contrib.pages.permissions import require_user_access

ONLY_OWNER_CONNECTS = gettext_lazy(
    "Only the owner of this calendar can connect it: you would share your own. Send them the link."
)


@method_decorator(csrf_exempt, name="dispatch")  # `_run_action` checks the token, which can fail on a large file
class CalendarsPageView(PageView):
    """List, add, change, sync and remove a user's calendars.

    `?choose=NAME` lists the calendars of that account, and `?replace=NAME` fills in the form that replaces it.
    """

    template_name = "user_service/calendars.html"

    def get(self, request: HttpRequest, email: str) -> HttpResponse:
        email = require_user_access(request, email)
        name = request.GET.get("choose")
        if not name:
            return self._render(email)
        _require_owner(request, email, connections.ONLY_OWNER_CHOOSES)
        user, calendar = calendar_store.get_calendar(email, name, ACCOUNT_KINDS)
        if calendar.kind in OAUTH_KINDS and not has_list_permission(calendar, user):
            return HttpResponseRedirect(f"{connections.build_connect_path(email, calendar)}&lists")
        try:
            return self._render(email, expanded_name=name, choices=list_choices(email, name))
        except CalendarListUnavailable as exc:  # unlike an error page, the account's row has the remedy
            response = self._render(email, expanded_name=name, choices_error=format_exception(exc))
            response.status_code = exc.status_code
            return response

    def post(self, request: HttpRequest, email: str) -> HttpResponse:
        try:
            return self._run_action(request, email)
        except WrappedAPIError as exc:
            if not isinstance(exc.error, BodyTooLarge):
                raise
            return self._render(require_user_access(request, email), UploadForm.for_oversized_request())

    @method_decorator(csrf_protect)
    def _run_action(self, request: HttpRequest, email: str) -> HttpResponse:
        """Run the action of the button that was pressed.

        - `choose`: Select which calendars of an account are synced. `counts` has their ids.
        - `change_password`: Store a new `password` for a CalDAV account. `host` is the server that the page has shown.
        - `feed`: Replace the secret of the bookings feed. The value is the current secret.
        - `read`: Sync a calendar now.
        - `remove`: Remove a calendar.
        - `add`: Add a calendar of this kind.
        """
        email = require_user_access(request, email)
        if name := request.POST.get("choose"):
            _require_owner(request, email, connections.ONLY_OWNER_CHOOSES)
            select_calendars(email, name, request.POST.getlist("counts"))
        elif name := request.POST.get("change_password"):
            form = PasswordForm(_validate_name(name), request.POST)
            form.save(lambda: form.change_password(email, request.POST.get("host", "")))
            if form.errors:
                return self._render(email, form)
        elif "feed" in request.POST:
            renew_feed_secret(email, request.POST["feed"])
            return HttpResponseRedirect(f"{calendars_path(email)}#bookings")
        elif name := request.POST.get("read"):
            calendar_services.refresh_calendar(email, _validate_name(name))
            return HttpResponseRedirect(f"{calendars_path(email)}#calendar-{quote(name)}")
        elif name := request.POST.get("remove"):
            connections.remove_calendar(email, _validate_name(name))
        else:
            return self._add_calendar(email)
        return HttpResponseRedirect(f"{calendars_path(email)}#saved")

    def _add_calendar(self, email: str) -> HttpResponse:
        form_class = FORM_CLASSES.get(self.request.POST.get("add", ""))
        if form_class is None:
            raise ParseError(f"Unknown kind of calendar. Known kinds: {', '.join(FORM_CLASSES)}.")
        form = form_class(self.request.POST, self.request.FILES)
        form.save(lambda: form.add_calendar(email))
        if form.errors:
            return self._render(email, form)
        if form.kind in OAUTH_KINDS and is_owner(self.request, email):
            return HttpResponseRedirect(connections.build_connect_path(email, form.calendar))
        return HttpResponseRedirect(f"{calendars_path(email)}#saved")

    def _render(self, email: str, submitted_form: SerializerForm | None = None, **extra_context: Any) -> HttpResponse:
        """Render the page. While the store is down it has no list, but keeps the visitor's input."""
        forms = [
            submitted_form if isinstance(submitted_form, form_class) else form_class()
            for form_class in get_available_form_classes()
        ]
        context = {"forms": forms, "submitted_form": submitted_form, **build_navigation_context(email), **extra_context}
        status = submitted_form.status if submitted_form else HTTPStatus.OK
        if status != HTTPStatus.SERVICE_UNAVAILABLE:
            user, calendars = calendar_store.get_user_calendars(email)
            tz = timezones.get_timezone(user.timezone)
            is_own_page = is_owner(self.request, email)
            rows = [
                build_calendar_row(email, calendar, tz, is_owner=is_own_page, submitted_form=submitted_form)
                for calendar in calendars.values()
                if calendar.name != RESERVATIONS_CALENDAR
            ]
            replaced = calendars.get(self.request.GET.get("replace", ""))
            for form in forms:
                form.suggest_name(calendars)
                if replaced and replaced.kind == form.kind:
                    form.fill_from(replaced)
            context.update(
                user=user,
                timezone=user.timezone,
                rows=rows,
                has_sync_error=any(row.has_error for row in rows),
                shows_times=any(row.calendar.kind != CalendarKind.UPLOAD for row in rows),
                feed_url=build_feed_url(self.request, user),
            )
        forms.sort(key=lambda form: not form.offers_replacing)  # it has a heading of its own, above the others
        # Render first: the Content-Security-Policy below only allows inline styles that have already been rendered.
        response = render(self.request, self.template_name, context, status=status)
        response.headers["Cache-Control"] = "no-store"  # the form may contain the secret URL of a feed
        # Adding an account redirects to its provider, and CSP `form-action` applies to redirects too.
        set_security_headers(response, forms=" ".join([CSP_SELF, *get_authorization_origins()]))
        return response


class ConnectView(PageView):
    """Redirect to the provider's consent page, which redirects back to `ConnectCallbackView`.

    `?lists` also requests the permission to list the calendars of the account.
    """

    http_method_names = ["get"]

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        kind = _validate_provider(kwargs["kind"])
        email = require_user_access(request, request.GET.get("email", ""))
        _require_owner(request, email, ONLY_OWNER_CONNECTS)
        return connections.start_consent(
            request, email, request.GET.get("calendar", ""), kind, with_list_scope="lists" in request.GET
        )


class ConnectCallbackView(PageView):
    """Complete the connection, in the browser that started it, and only for the owner of the calendar.

    Otherwise an attacker could trick others into connecting their calendars to the attacker's account.
    """

    http_method_names = ["get"]

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        consent = connections.consume_consent(request, _validate_provider(kwargs["kind"]))
        email = require_user_access(request, consent.email)
        _require_owner(request, email, ONLY_OWNER_CONNECTS)
        wants_to_choose_calendars = connections.complete_consent(consent)
        if wants_to_choose_calendars:
            query = urlencode({"choose": consent.calendar_name})
            return HttpResponseRedirect(f"{calendars_path(email)}?{query}#choices")
        return HttpResponseRedirect(f"{calendars_path(email)}#saved")


def _require_owner(request: HttpRequest, email: str, message: Any) -> None:
    """Raise PermissionDenied unless the caller is this user. Administrators and API clients are denied too."""
    if not is_owner(request, email):
        raise PermissionDenied(message)


def _validate_name(name: str) -> str:
    if not NAME_PATTERN.fullmatch(name):
        raise ParseError(INVALID_NAME)
    return name


def _validate_provider(kind: str) -> str:
    if kind not in OAUTH_KINDS:
        raise NotFound(gettext("Nothing is connected here but Google Calendar and Microsoft 365."))
    return kind
