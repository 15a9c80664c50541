"""Holidays and exceptions: the page for overrides."""

import itertools
from collections.abc import Callable, Iterator
from http import HTTPStatus
from typing import Any

from django import forms
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext, gettext_lazy

from common.api.exceptions import PreconditionFailed
from common.contrib.people.forms import SerializerForm
from common.contrib.people.widgets import DateInput
from common.domain import timezones
from common.web.formatting import format_day
from common.web.i18n import get_page_language
from common.web.views import PageView
from user_service.contrib.events.formatting import format_day_hours
from user_service.contrib.pages.views.week import find_owner, link_week, week_path
from user_service.etags import overrides_etag
from user_service.models import Overrides, User, group_consecutive_dates
from user_service.serializers.overrides import DateRangeSerializer, OverrideRangeInputSerializer
from user_service.services.overrides import remove_dates, replace_dates, update_overrides
from user_service.store import users
from user_service.timeparse import parse_times

AWAY, TIMES, WEEK = "away", "times", "week"
CHOICES = {
    AWAY: gettext_lazy("Away all day"),
    TIMES: gettext_lazy("Free only at these times"),
    WEEK: gettext_lazy("Back to my usual week"),
}


class DateForm(SerializerForm):
    """A change of overrides. `version` is the entity tag of the ones that the page showed."""

    version = forms.CharField(required=False)

    edit: Callable[[Overrides], Overrides]

    def check_version(self, stored: User) -> None:
        """Raise PreconditionFailed if the overrides have changed since, unless to the same dates."""
        is_current = self.cleaned_data["version"] == overrides_etag(stored)
        if not is_current and self.edit(stored.overrides) != stored.overrides:
            text = gettext(
                "Your exceptions were changed after you opened this page. Check the list below, then send your change "
                "again."
            )
            raise PreconditionFailed(text)


class RemovalForm(DateForm):
    """Remove overrides. `remove` is their first and last date, separated by a slash."""

    remove = forms.CharField(max_length=40)

    def clean(self) -> None:
        first, _, last = self.cleaned_data.get("remove", "").partition("/")
        if dates := self.validate_with(DateRangeSerializer, {"from": first, "to": last}):
            self.edit = remove_dates(dates["from"], dates["to"])


class NewDatesForm(DateForm):
    """Set overrides for a range of dates."""

    field_name_map = {"from": "first", "to": "last", "intervals": "times"}

    first = forms.CharField(label=gettext_lazy("First day"), widget=DateInput)
    last = forms.CharField(label=gettext_lazy("Last day (optional)"), widget=DateInput, required=False)
    choice = forms.ChoiceField(
        label=gettext_lazy("On these days"), choices=CHOICES, widget=forms.RadioSelect, initial=AWAY
    )
    times = forms.CharField(
        label=gettext_lazy("Times"),
        help_text=gettext_lazy("For example 09:00 to 12:00, 14:00 to 17:30."),
        max_length=500,
        required=False,
        widget=forms.TextInput({"autocomplete": "off", "placeholder": " "}),  # week.css hides it while it is empty
    )

    def clean(self) -> None:
        if self.errors:
            return
        sent, choice = self.cleaned_data, self.cleaned_data["choice"]
        if sent["times"] and choice != TIMES:
            advice = gettext("To be free at the times that you entered, choose “%(choice)s”.")
            self.add_error("choice", advice % {"choice": CHOICES[TIMES]})
        try:
            intervals = parse_times(sent["times"])
        except ValueError as fault:
            self.add_error("times", str(fault))
            return
        if choice == TIMES and not intervals:
            self.add_error("times", gettext("Enter when you’re free, such as 09:00 to 12:00."))
        dates = {"from": sent["first"], "to": sent["last"] or sent["first"], "intervals": intervals}
        if values := self.validate_with(OverrideRangeInputSerializer, dates):
            first, last = values["from"], values["to"]
            self.edit = remove_dates(first, last) if choice == WEEK else replace_dates(first, last, values["free"])


class OverridesPageView(PageView):
    """The overrides of one user from today on, and a form for more."""

    def get(self, request: HttpRequest, email: str) -> HttpResponse:
        return show_overrides(request, find_owner(request, email), NewDatesForm())

    def post(self, request: HttpRequest, email: str) -> HttpResponse:
        """Change overrides, unless they have changed since the page was shown."""
        email = find_owner(request, email)
        form: DateForm = (RemovalForm if "remove" in request.POST else NewDatesForm)(request.POST)
        if form.save(lambda: update_overrides(email, form.edit, form.check_version)):
            return HttpResponseRedirect(f"{week_path(email)}/dates#saved")
        return show_overrides(request, email, form)


def show_overrides(request: HttpRequest, email: str, sent: DateForm) -> HttpResponse:
    """Return the page. It has no list if the store is down: then only the form is kept."""
    form = sent if isinstance(sent, NewDatesForm) else NewDatesForm()
    context: dict[str, Any] = {"sent": sent, "form": form, "version": sent["version"].value() or "", **link_week(email)}
    if sent.status != HTTPStatus.SERVICE_UNAVAILABLE:
        user = users.get(email)
        today = timezone.now().astimezone(timezones.get_timezone(user.timezone)).date()
        form.fields["first"].widget.attrs["min"] = form.fields["last"].widget.attrs["min"] = today.isoformat()
        runs = list(find_runs(user.overrides, get_page_language(request)))
        context |= {
            "timezone": user.timezone,
            "version": overrides_etag(user),
            "runs": [run for run in runs if run["last"] >= today],
            "past": [run for run in runs if run["last"] < today],
        }
    return render(request, "user_service/overrides.html", context, status=sent.status)


def find_runs(overrides: Overrides, language: str) -> Iterator[dict[str, Any]]:
    """Yield the overrides in order, as the fewest runs: consecutive dates with the same free time."""
    for dates in group_consecutive_dates(overrides):
        for free, group in itertools.groupby(dates, overrides.__getitem__):
            days = list(group)
            words = [f"{format_day(day, language)} {day.year}" for day in sorted({days[0], days[-1]})]
            times = gettext("Free %(times)s") % {"times": format_day_hours(free)} if free else str(CHOICES[AWAY])
            yield {"first": days[0], "last": days[-1], "days": len(days), "words": words, "free": times}
