"""My week: find or create it, and paint when you are usually free."""

import re
from typing import Any
from urllib.parse import quote, urlencode

from django import forms
from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.shortcuts import render
from django.utils.translation import gettext, gettext_lazy
from rest_framework.exceptions import PermissionDenied

from common.api.emails import normalize_email
from common.api.exceptions import PreconditionFailed
from common.api.fields import EmailField
from common.api.serializers import StrictSerializer
from common.contrib.people.cells import format_cell, parse_cell
from common.contrib.people.cookies import delete_visitor_email, get_visitor_email, set_visitor_email
from common.contrib.people.fields import MultiEmailField
from common.contrib.people.forms import ConfirmationRequired, SerializerForm
from common.contrib.people.views import render_cross_service_form
from common.contrib.people.widgets import TimeZoneSelect
from common.domain import timezones, week
from common.web import links, views
from common.web.formatting import format_weekday
from user_service import exceptions
from user_service.access.models import SELF, WRITE_USERS
from user_service.access.permissions import get_caller
from user_service.access.services import require_any_scope
from user_service.contrib.events.formatting import format_day_hours
from user_service.etags import user_etag
from user_service.exceptions import EmailTaken
from user_service.models import EVERYONE, LIST, NOBODY, Sharing, User, apply_changes
from user_service.serializers.users import PROFILE_FIELDS, SharingSerializer, UserCreateSerializer, UserUpdateSerializer
from user_service.services.sharing import get_current_sharing, sharing_of
from user_service.services.users import create_user
from user_service.store import users

# The browser's own email field refuses some valid addresses and rewrites others.
_EMAIL = forms.TextInput(
    {"autocomplete": "email", "inputmode": "email", "autocapitalize": "none", "spellcheck": "false"}
)


def find_owner(request: HttpRequest, email: str) -> str:
    """Return the normal spelling of a path's email. Raise PermissionDenied if the caller may not change the week."""
    owner, caller = normalize_email(email), get_caller(request)
    try:
        require_any_scope(caller, (SELF, WRITE_USERS), owner)
    except PermissionDenied:
        if caller.email == owner:
            raise
        text = gettext("This is the week of %(owner)s, and you are logged in as %(email)s.")
        raise PermissionDenied(text % {"owner": owner, "email": caller.email}) from None
    return owner


def week_path(email: str, then: str = "") -> str:
    """Return the path of a week; saving it leads to the URL `then`.

    A slash in the email is escaped: a browser would drop `/./`.
    """
    return f"/week/{quote(email, safe='@')}{'?' + urlencode({links.NEXT_PARAM: then}) if then else ''}"


def link_week(email: str) -> dict[str, str]:
    """Return the template context with which the pages of a week link to each other, and to Find a time."""
    return {"email": email, "path": week_path(email), "question": urlencode({"attendees": email})}


class EmailSerializer(StrictSerializer):
    """An email, checked as the API does."""

    email = EmailField()


class EmailForm(SerializerForm):
    """The week to open, by email."""

    serializer = EmailSerializer
    email = forms.CharField(label=gettext_lazy("Email"), widget=_EMAIL)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs | {"auto_id": "known_%s"})


class NewUserForm(SerializerForm):
    """A new user, without a week."""

    serializer = UserCreateSerializer
    taken = {EmailTaken: "email"}

    email = forms.CharField(label=gettext_lazy("Email"), widget=_EMAIL)
    name = forms.CharField(
        label=gettext_lazy("Name"),
        help_text=gettext_lazy("Others see it beside your answer."),
        widget=forms.TextInput({"autocomplete": "name"}),
    )
    timezone = forms.CharField(
        label=gettext_lazy("Time zone"), initial=timezones.DEFAULT_TIMEZONE, widget=TimeZoneSelect
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if not self.is_bound:
            self.fields["timezone"].widget.attrs["data-own-zone"] = True


class JoinView(views.PageView):
    """Two forms: for new visitors, and for visitors with a week. Known visitors are redirected to their week.

    `next` in the query is where to go once the week is saved.
    """

    def get(self, request: HttpRequest) -> HttpResponse:
        own = get_caller(request).email or get_visitor_email(request)
        if "switch" in request.GET:
            response = show_join(request, NewUserForm(), EmailForm())
            delete_visitor_email(response)
            return response
        if "email" not in request.GET or (own and not get_caller(request).has_scope(WRITE_USERS)):
            return lead_to_week(request, own) if own else show_join(request, NewUserForm(), EmailForm())
        form = EmailForm(request.GET)
        if form.is_valid():
            return lead_to_week(request, form.cleaned_data["email"])
        return show_join(request, NewUserForm(), form)

    def post(self, request: HttpRequest) -> HttpResponse:
        form = NewUserForm(request.POST)
        if user := form.save(lambda: create_user(get_caller(request), **form.cleaned_data)):
            return lead_to_week(request, user.email)
        return show_join(request, form, EmailForm(initial={"email": form["email"].value()}))


def lead_to_week(request: HttpRequest, email: str) -> HttpResponse:
    """Redirect to a week, and remember that it is the visitor's own."""
    response = HttpResponseRedirect(week_path(email, links.get_next_url(request)))
    set_visitor_email(request, response, email)
    return response


def show_join(request: HttpRequest, new: NewUserForm, known: EmailForm, notice: str = "") -> HttpResponse:
    """Return the page. Only administrators can choose a week. Without a login, all visitors are administrators."""
    chooses = get_caller(request).has_scope(WRITE_USERS)
    context = {"new": new, "known": known if chooses else None, "notice": notice, "next": links.get_next_url(request)}
    return render(request, "user_service/join.html", context, status=max(new.status, known.status))


# For each row of the table its label, then value and label of each checkbox: `0.9` is Monday at nine.
_BOXES = [
    (f"{hour:02d}:00", [(f"{day}.{hour}", f"{name.capitalize()} {hour:02d}:00") for day, name in enumerate(week.DAYS)])
    for hour in range(week.HOURS_PER_DAY)
]
_CELL = re.compile(r"([0-6])\.(\d|1\d|2[0-3])", re.ASCII)

RULES = {
    EVERYONE: gettext_lazy("Everyone who has logged in"),
    LIST: gettext_lazy("Only these people"),
    NOBODY: gettext_lazy("Nobody"),
}


class WeekTable(forms.CheckboxSelectMultiple):
    """The week as a table of checkboxes, hours down and days across, for the painter."""

    template_name = "user_service/week_table.html"

    def get_context(self, name: str, value: Any, attrs: dict[str, Any] | None) -> dict[str, Any]:
        context = super().get_context(name, value, attrs)
        stored = {text.partition("/")[0]: text for text in value or ()}
        for option in (option for _, options, _ in context["widget"]["optgroups"] for option in options):
            if text := stored.get(option["value"]):
                option |= {"value": text, "selected": True}
        return context | {"days": [format_weekday(day) for day in week.DAYS]}


class HoursField(forms.MultipleChoiceField):
    """Painted hours, as `write_cell` writes them."""

    widget = WeekTable

    def valid_value(self, value: Any) -> bool:
        try:
            return _CELL.fullmatch(parse_cell(value)[0]) is not None
        except ValueError:
            return False


class WeekForm(SerializerForm):
    """All that a user may change. `version` is the entity tag of the user that the form showed.

    Plain fields of a user without a form field here get a line of text. Without a login there is no sharing, and so no
    `rule`. `is_default` means that the user had never chosen one: then an unchanged rule is not stored, and the SHARING
    setting stays in effect.
    """

    name = forms.CharField(label=gettext_lazy("Name"), widget=forms.TextInput({"autocomplete": "name"}))
    timezone = forms.CharField(label=gettext_lazy("Time zone"), widget=TimeZoneSelect)
    hours = HoursField(choices=_BOXES, required=False)
    version = forms.CharField(widget=forms.HiddenInput, required=False)
    rule = forms.ChoiceField(
        label=gettext_lazy("Who can see when I’m free"), choices=RULES, widget=forms.RadioSelect, required=False
    )
    people = MultiEmailField(
        label=gettext_lazy("These people"), help_text=gettext_lazy("For “Only these people”."), required=False, rows=3
    )
    is_default = forms.BooleanField(widget=forms.HiddenInput, required=False)
    stale: tuple[User, User] | None = None  # the user who has changed since the form was shown, and the one in the form

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        for name, field in PROFILE_FIELDS.items():
            self.fields.setdefault(name, forms.CharField(help_text=field.help_text or "", required=False))
        if settings.IS_OPEN:
            for name in ("rule", "people", "is_default"):
                del self.fields[name]

    @classmethod
    def of(cls, user: User) -> "WeekForm":
        cells = {
            (day, hour): week.get_hour_quarters(user.week, day, hour)
            for day in range(7)
            for hour in range(week.HOURS_PER_DAY)
        }
        rule, people, _ = get_current_sharing(user)
        form = cls(
            initial={
                **{name: getattr(user, name) for name in PROFILE_FIELDS},
                "hours": [format_cell(f"{day}.{hour}", free) for (day, hour), free in cells.items() if free],
                "version": user_etag(user),
                "rule": rule,
                "people": "\n".join(people),
                "is_default": user.sharing is None,
            }
        )
        if not user.has_week and user.timezone == timezones.DEFAULT_TIMEZONE:
            # An administrator has created the user: offer the browser's time zone before hours are marked.
            form.fields["timezone"].widget.attrs["data-own-zone"] = True
        return form

    def clean(self) -> None:
        sent = self.cleaned_data
        self.cleaned_data |= self.validate_with(UserUpdateSerializer, {k: sent[k] for k in PROFILE_FIELDS if k in sent})
        if sent.get("rule") and "people" in sent:
            sharing = self.validate_with(SharingSerializer, {"rule": sent["rule"], "people": sent["people"]})
            self.cleaned_data["sharing"] = sharing_of(sharing) if sharing else None

    @property
    def plain(self) -> list[forms.BoundField]:
        return [self[name] for name in PROFILE_FIELDS if name in self.fields]

    def find_changes(self, stored: User) -> dict[str, Any]:
        """Return the changes. Raise PreconditionFailed for a `stale` form, unless it says the same.

        Without a login, a new name may be another person's, on the same device: raise Unsure until they are `sure`.
        """
        hours = []
        for name, free, _ in map(parse_cell, self.cleaned_data["hours"]):
            day, hour = name.split(".")
            hours.append((int(day), int(hour), free))
        sharing = self.cleaned_data.get("sharing")
        is_untouched = self.cleaned_data.get("is_default") and sharing == Sharing(settings.SHARING, ())
        changes = {name: value for name, value in self.cleaned_data.items() if name in PROFILE_FIELDS}
        if sharing is not None and not is_untouched:
            changes["sharing"] = sharing
        painted = week.from_hours(hours)
        if stored.has_week or painted:  # a new name alone does not mean "never free"
            changes["week"] = painted
        sent = apply_changes(stored, stored.updated_at, **changes)
        if self.cleaned_data["version"] != user_etag(stored) and sent != stored:
            self.stale = stored, sent
            raise PreconditionFailed
        names = {"before": stored.name, "name": sent.name}
        if settings.IS_OPEN and "sure" not in self.data and len({name.casefold() for name in names.values()}) > 1:
            raise ConfirmationRequired(gettext("Is %(before)s now called %(name)s?") % names)
        return changes


class WeekView(views.PageView):
    """The week of one user. `next` in the query is where saving leads."""

    def get(self, request: HttpRequest, email: str) -> HttpResponse:
        email = find_owner(request, email)
        try:
            form = WeekForm.of(users.get(email))
        except exceptions.UnknownUser as fault:
            notice = gettext("There is no week for %(email)s yet. Create it here.") % {"email": email}
            new = NewUserForm(initial={"email": email})
            new.status = fault.status_code
            return show_join(request, new, EmailForm(), notice)
        return show_week(request, email, form)

    def post(self, request: HttpRequest, email: str) -> HttpResponse:
        """Save the week, unless it has changed since the form was shown."""
        email = find_owner(request, email)
        form = WeekForm(request.POST)
        saved = form.save(lambda: users.update(email, form.find_changes))
        if saved is None:
            return show_both(request, *form.stale) if form.stale else show_week(request, email, form)
        response = HttpResponseRedirect(links.get_next_url(request) or f"{week_path(email)}#saved")
        response.headers["ETag"] = user_etag(saved)  # for a page that stays open
        set_visitor_email(request, response, email)
        return response


def show_week(request: HttpRequest, email: str, form: WeekForm) -> HttpResponse:
    rule = RULES.get(form["rule"].value()) if "rule" in form.fields else ""
    has_fault = any(field.errors for field in form.plain)
    context = {
        "form": form,
        "has_fault": has_fault,
        "rule": rule,
        "next": links.get_next_url(request),
        **link_week(email),
    }
    context |= {"title": gettext("My week"), "viewer": get_caller(request).email}
    return render_cross_service_form(request, "user_service/week.html", context, form.status)


def show_both(request: HttpRequest, stored: User, sent: User) -> HttpResponse:
    """Return a page that shows both weeks, and offers the choice between them."""
    weeks = (
        [format_day_hours(free) or gettext("not free") for free in week.to_days(user.week)] for user in (stored, sent)
    )
    mine = request.POST.copy()
    mine["version"] = user_etag(stored)
    form = WeekForm(mine)
    rows = [
        *((str(each.label), getattr(stored, each.name), getattr(sent, each.name)) for each in form.plain),
        *((format_weekday(day), *hours) for day, *hours in zip(week.DAYS, *weeks, strict=True)),
    ]
    if not settings.IS_OPEN:
        rows.append((gettext("Who can see it"), _describe_sharing(stored), _describe_sharing(sent)))
    context = {"title": gettext("Which week is right?"), "email": stored.email, "form": form, "rows": rows}
    return render_cross_service_form(
        request, "user_service/week_conflict.html", context, PreconditionFailed.status_code
    )


def _describe_sharing(user: User) -> str:
    rule, people, _ = get_current_sharing(user)
    return f"{RULES[rule]}: {', '.join(people)}" if people else str(RULES[rule])
