"""The forms that set and remove date overrides."""

from collections.abc import Callable

from django import forms
from django.utils.translation import gettext, gettext_lazy

from common.contrib.pages.forms import SerializerForm
from common.contrib.pages.widgets import DateInput
from common.exceptions import PreconditionFailed
from user_service.etags import overrides_etag
from user_service.models import Overrides, User
from user_service.serializers.overrides import DateRangeSerializer, OverrideRangeInputSerializer
from user_service.services.overrides import build_range_removal, build_range_replacement
from user_service.timeparse import parse_times

AWAY, CUSTOM_TIMES, USUAL_WEEK = "away", "times", "week"
AVAILABILITY_CHOICES = {
    AWAY: gettext_lazy("Away all day"),
    CUSTOM_TIMES: gettext_lazy("Free only at these times"),
    USUAL_WEEK: gettext_lazy("Back to my usual week"),
}


class OverridesForm(SerializerForm):
    """A change to a user's overrides. After validation, `edit` applies it."""

    version = forms.CharField(required=False)  # the ETag of the overrides when the page was rendered

    edit: Callable[[Overrides], Overrides]

    def check_version(self, stored: User) -> None:
        """Raise PreconditionFailed if the overrides have changed since the page was rendered.

        An outdated form is accepted if it changes nothing, as when it is submitted twice.
        """
        is_current = self.cleaned_data["version"] == overrides_etag(stored)
        if not is_current and self.edit(stored.overrides) != stored.overrides:
            message = gettext(
                "Your exceptions were changed after you opened this page. Check the list below, then send your change "
                "again."
            )
            raise PreconditionFailed(message)


class RemoveOverridesForm(OverridesForm):
    """Remove the overrides of a date range."""

    remove = forms.CharField(max_length=40)  # the first and the last date, separated by a slash

    def clean(self) -> None:
        first, _, last = self.cleaned_data.get("remove", "").partition("/")
        if values := self.validate_with(DateRangeSerializer, {"from": first, "to": last}):
            self.edit = build_range_removal(values["from"], values["to"])


class SetOverridesForm(OverridesForm):
    """Set the availability of a date range."""

    field_name_map = {"from": "first", "to": "last", "intervals": "times"}

    first = forms.CharField(label=gettext_lazy("First day"), widget=DateInput)
    last = forms.CharField(label=gettext_lazy("Last day (optional)"), widget=DateInput, required=False)
    choice = forms.ChoiceField(
        label=gettext_lazy("On these days"), choices=AVAILABILITY_CHOICES, widget=forms.RadioSelect, initial=AWAY
    )
    times = forms.CharField(
        label=gettext_lazy("Times"),
        help_text=gettext_lazy("For example 09:00 to 12:00, 14:00 to 17:30."),
        max_length=500,
        required=False,
        # The placeholder lets week.css detect an empty field, which it hides unless CUSTOM_TIMES is selected.
        widget=forms.TextInput({"autocomplete": "off", "placeholder": " "}),
    )

    def clean(self) -> None:
        if self.errors:
            return
        data = self.cleaned_data
        choice = data["choice"]
        if data["times"] and choice != CUSTOM_TIMES:
            message = gettext("To be free at the times that you entered, choose “%(choice)s”.")
            self.add_error("choice", message % {"choice": AVAILABILITY_CHOICES[CUSTOM_TIMES]})
        try:
            intervals = parse_times(data["times"])
        except ValueError as exc:
            self.add_error("times", str(exc))
            return
        if choice == CUSTOM_TIMES and not intervals:
            self.add_error("times", gettext("Enter when you’re free, such as 09:00 to 12:00."))

        api_data = {"from": data["first"], "to": data["last"] or data["first"], "intervals": intervals}
        values = self.validate_with(OverrideRangeInputSerializer, api_data)
        if not values:
            return
        if choice == USUAL_WEEK:
            self.edit = build_range_removal(values["from"], values["to"])
        else:
            self.edit = build_range_replacement(values["from"], values["to"], values["free"])
