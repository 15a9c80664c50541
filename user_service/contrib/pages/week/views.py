"""*My week*: create or look up a user, and edit their weekly availability.

`?next=` is the URL to redirect to once the week is saved.
"""

from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.shortcuts import render
from django.utils.translation import gettext

from common.contrib.pages.cookies import delete_visitor_email, get_visitor_email, set_visitor_email
from common.exceptions import PreconditionFailed
from common.web.links import get_next_url
from common.web.views import PageView, render_cross_service_form, render_error_page
from user_service import exceptions
from user_service.access.models import Scope
from user_service.access.permissions import get_caller
from user_service.contrib.events.services.own_polls import get_own_answers
from user_service.contrib.meetings.services.agenda import get_logged_in_user
from user_service.contrib.pages.calendars.context import get_sync_notice
from user_service.contrib.pages.paths import build_navigation_context, week_path
from user_service.contrib.pages.permissions import require_user_access
from user_service.contrib.pages.week.context import build_comparison
from user_service.contrib.pages.week.forms import (
    SHARING_RULE_LABELS,
    EditConflict,
    UserCreateForm,
    UserLookupForm,
    WeekForm,
    WeekHoursForm,
    compute_settings_version,
)
from user_service.services.users import create_user
from user_service.store import users as user_store


class JoinView(PageView):
    """Create a user or open an existing one. A visitor who is already known is redirected, unless they `?switch`."""

    def get(self, request: HttpRequest) -> HttpResponse:
        if "switch" in request.GET:
            response = _render_join(request, UserCreateForm(), UserLookupForm())
            delete_visitor_email(response)
            return response

        caller = get_caller(request)
        visitor_email = caller.email or get_visitor_email(request)
        may_choose_user = not visitor_email or caller.has_scope(Scope.WRITE_USERS)
        if "email" in request.GET and may_choose_user:
            form = UserLookupForm(request.GET)
            if form.is_valid():
                return _redirect_to_week(request, form.cleaned_data["email"])
            return _render_join(request, UserCreateForm(), form)
        if visitor_email:
            return _redirect_to_week(request, visitor_email)
        return _render_join(request, UserCreateForm(), UserLookupForm())

    def post(self, request: HttpRequest) -> HttpResponse:
        form = UserCreateForm(request.POST)
        if user := form.save(lambda: create_user(get_caller(request), **form.cleaned_data)):
            return _redirect_to_week(request, user.email)
        return _render_join(request, form, UserLookupForm(initial={"email": form["email"].value()}))


class WeekView(PageView):
    """Edit the weekly availability of one user."""

    def get(self, request: HttpRequest, email: str) -> HttpResponse:
        email = require_user_access(request, email)
        try:
            user = user_store.get(email)
        except exceptions.UnknownUser as exc:
            create_form = UserCreateForm(initial={"email": email})
            create_form.status = exc.status_code
            notice = gettext("There is no week for %(email)s yet. Create it here.") % {"email": email}
            return _render_join(request, create_form, UserLookupForm(), notice)
        return self._render(email, WeekForm.for_user(user))

    def post(self, request: HttpRequest, email: str) -> HttpResponse:
        email = require_user_access(request, email)
        if "by_itself" in request.POST:
            return self._autosave(email)
        form = WeekForm(request.POST)
        user = form.save(lambda: user_store.update(email, form.get_changes))
        if user is None:
            return self._render_conflict(form.conflict) if form.conflict else self._render(email, form)
        response = HttpResponseRedirect(get_next_url(request) or f"{week_path(email)}#saved")
        set_visitor_email(request, response, email)
        return response

    def _autosave(self, email: str) -> HttpResponse:
        form = WeekHoursForm(self.request.POST)
        if form.save(lambda: user_store.update(email, form.get_changes)) is None:
            messages = [str(message) for errors in form.errors.values() for message in errors]
            return render_error_page(self.request, " ".join(messages), status=form.status)
        response = HttpResponseRedirect(week_path(email))
        set_visitor_email(self.request, response, email)
        return response

    def _render(self, email: str, form: WeekForm) -> HttpResponse:
        caller = get_caller(self.request)
        own_user = get_logged_in_user(caller) if caller.email == email else None
        context = {
            "title": gettext("My week"),
            "form": form,
            "has_profile_errors": any(field.errors for field in form.profile_fields),
            "rule_label": SHARING_RULE_LABELS.get(form["rule"].value(), "") if "rule" in form.fields else "",
            "next_url": get_next_url(self.request),
            "caller_email": caller.email,
            "own_answers": get_own_answers(own_user) if own_user else [],
            "sync_notice": get_sync_notice(email),
            **build_navigation_context(email),
        }
        return render_cross_service_form(self.request, "user_service/week.html", context, form.status)

    def _render_conflict(self, conflict: EditConflict) -> HttpResponse:
        """Show both versions, with a form that overwrites the stored one."""
        data = self.request.POST.copy()
        data["version"] = compute_settings_version(conflict.stored)
        if conflict.submitted.sharing == conflict.stored.sharing:
            data["rule"] = ""  # a form without a rule keeps the stored one
        form = WeekForm(data)
        context = {
            "title": gettext("Which week is right?"),
            "email": conflict.stored.email,
            "form": form,
            "rows": build_comparison(conflict, form),
        }
        template_name = "user_service/week_conflict.html"
        return render_cross_service_form(self.request, template_name, context, PreconditionFailed.status_code)


def _redirect_to_week(request: HttpRequest, email: str) -> HttpResponse:
    """Redirect to a user's week, and remember that user as the visitor."""
    response = HttpResponseRedirect(week_path(email, get_next_url(request)))
    set_visitor_email(request, response, email)
    return response


def _render_join(
    request: HttpRequest, create_form: UserCreateForm, lookup_form: UserLookupForm, notice: str = ""
) -> HttpResponse:
    # Only administrators can open any user. With ACCESS=open, every visitor is one.
    can_look_up = get_caller(request).has_scope(Scope.WRITE_USERS)
    context = {
        "create_form": create_form,
        "lookup_form": lookup_form if can_look_up else None,
        "notice": notice,
        "next_url": get_next_url(request),
    }
    status = max(create_form.status, lookup_form.status)  # the error status of either form, or else 200
    return render(request, "user_service/join.html", context, status=status)
