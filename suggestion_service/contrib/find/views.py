"""Find a time: who should meet, and for how long; then the best times."""

import math
from collections.abc import Mapping
from dataclasses import replace
from datetime import date, datetime
from typing import Any
from urllib.parse import urlencode

from django import forms
from django.conf import settings
from django.http import HttpRequest, QueryDict
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext, gettext_lazy
from rest_framework.settings import api_settings

from common import ical
from common.api.fields import MAX_DURATION_MINUTES
from common.contrib.people.cookies import get_visitor_email, get_visitor_timezone
from common.contrib.people.fields import split_addresses
from common.contrib.people.forms import (
    MAX_QUERY_STRING_LENGTH,
    AvailabilityQueryForm,
    build_modified_query_string,
    encode_params,
)
from common.contrib.people.views import AvailabilityQueryView
from common.domain import timezones
from common.domain.group import Segment
from common.domain.timezones import DAY, format_rfc3339, next_full_hour, to_local
from common.scheduling.formatting import explain, explain_blockers, explain_calendars, join_names, name_people
from common.scheduling.models import Question, SettledQuestion
from common.scheduling.views import MAX_ATTENDEES_IN_QUERY
from common.web.formatting import format_date, format_day, format_day_and_time, format_slot, format_time_of_day
from common.web.i18n import get_page_language
from suggestion_service import formatting
from suggestion_service.domain.selection import Criteria
from suggestion_service.ical import name_meeting
from suggestion_service.services import Suggestions, suggest_meetings
from suggestion_service.views import STEP_OF_STRETCHES, SuggestionRequestSerializer

# The defaults differ from the API's: people expect several meetings, the best first, at quarters of an hour.
DEFAULTS = {"duration": "60", "prefer": "best", "limit": "5"}
PREFERENCES = {
    "best": gettext_lazy("Most people first"),
    "first": gettext_lazy("Soonest first"),
    "last": gettext_lazy("Latest first"),
    "random": gettext_lazy("Random"),
}
STARTS = {
    "": gettext_lazy("At any minute"),
    "5": gettext_lazy("Every 5 minutes"),
    "10": gettext_lazy("Every 10 minutes"),
    "15": gettext_lazy("At quarters of an hour"),
    "30": gettext_lazy("At full and half hours"),
    "60": gettext_lazy("At full hours"),
}
REPEATS = {
    "": gettext_lazy("Once"),
    "weekly": gettext_lazy("Every week"),
    "fortnightly": gettext_lazy("Every second week"),
    "monthly": gettext_lazy("Every month"),
}
# An hour may repeat within this distance of a clock change. Lord Howe changes by half an hour, all others by one.
CHANGE_MINUTES = 120
MOST_PEOPLE = 10  # listed with their absences


class FindForm(AvailabilityQueryForm):
    """The question and what kind of meeting to suggest. Times in the past are left out."""

    serializer = SuggestionRequestSerializer

    duration = forms.IntegerField(
        label=gettext_lazy("How many minutes?"),
        min_value=1,
        max_value=MAX_DURATION_MINUTES,
        required=False,
        widget=forms.NumberInput(attrs={"inputmode": "numeric", "list": "durations", "autocomplete": "off"}),
    )
    repeat = forms.CharField(
        label=gettext_lazy("How often?"),
        required=False,
        widget=forms.Select(choices=list(REPEATS.items()), attrs={"autocomplete": "off"}),
    )
    prefer = forms.CharField(
        label=gettext_lazy("Sort by"), required=False, widget=forms.Select(choices=list(PREFERENCES.items()))
    )
    align = forms.IntegerField(
        label=gettext_lazy("Starts"), required=False, widget=forms.Select(choices=list(STARTS.items()))
    )
    # These are part of a link, but not of the form.
    step = forms.IntegerField(required=False, widget=forms.HiddenInput)
    limit = forms.IntegerField(required=False, widget=forms.HiddenInput)
    seed = forms.IntegerField(required=False, widget=forms.HiddenInput)
    title = forms.CharField(required=False, widget=forms.HiddenInput)

    @property
    def has_more_errors(self) -> bool:
        """Whether a field under "More options" has an error."""
        return bool(self.errors.keys() - {"attendees", "duration", "repeat"})

    @property
    def criteria(self) -> Criteria:
        """The kind of meeting that a valid form asks for: people choose the start of a single one within a stretch."""
        step = self.values["step"] if "step" in self.sent else STEP_OF_STRETCHES
        return replace(Criteria.from_validated(self.values), stretches="repeat" not in self.values, step=step)

    def to_query_dict(self) -> QueryDict:
        """Return a query string that always has the same answer."""
        query = super().to_query_dict()
        if self.values["prefer"] == "random":
            query["seed"] = str(self.values["seed"])
        query.setdefault("align", "")  # without it, the default would apply
        return query

    def clean(self) -> None:
        if self.cleaned_data.get("repeat"):
            self.cleaned_data["prefer"] = "best"  # series have no other order
        super().clean()
        if not self.errors:
            window = self.values["window"]
            start = max(window.start, next_full_hour(timezone.now(), window.zone))
            if start < window.end:
                self.values["window"] = replace(window, start=start)
            else:
                self.add_error("last_day", gettext("That day is over. Choose another one."))


class FindView(AvailabilityQueryView):
    """A form, and the best meetings for its group."""

    template_name = "suggestion_service/find.html"
    form_class = FindForm

    def get_form(self, request: HttpRequest) -> FindForm:
        """Return the form of the URL.

        A link from My week, which has one attendee and says nothing about the meeting, only fills in the form.
        """
        asked = request.GET.copy()
        for name, value in DEFAULTS.items():
            asked[name] = asked.get(name) or value
        asked.setdefault("align", "15")  # an empty text means any minute
        query = asked.copy()
        if not query.get("attendees") and (own := self.find_own_email()):
            query["attendees"] = own
        names = ("attendees", "optional_attendees")
        people = [email for name in names for text in query.getlist(name) for email in split_addresses(text)]
        is_exact = not {"duration", "last_day"}.isdisjoint(request.GET)
        if "attendees" in request.GET and (len(people) != 1 or is_exact):
            return FindForm.from_query(asked)
        query["attendees"] = "\n".join([*people, ""]) if people else ""
        return FindForm.prefilled(query)

    def find_own_email(self) -> str:
        return get_visitor_email(self.request) if settings.IS_OPEN else getattr(self.request.user, "email", None) or ""

    def answer(self, form: FindForm, question: Question) -> dict[str, Any]:
        suggestions = suggest_meetings(replace(question, names=True), form.criteria)
        language, own = get_page_language(self.request), get_visitor_timezone(self.request)
        answer = describe_answer(form, suggestions, self.find_own_email(), language)
        shown = suggestions.group.question.window.zone
        zone = timezones.get_timezone(own) if own else shown
        times = [[format_slot(each[:2], clock, language) for clock in (shown, zone)] for each in suggestions.meetings]
        own_times = ["" if asked == here else here for asked, here in times]
        return answer | {"stretches": list(zip(answer["stretches"], own_times, strict=True)), "own_zone": own}


def describe_answer(form: AvailabilityQueryForm, suggestions: Suggestions, own: str, language: str) -> dict[str, Any]:
    """Return the template context. `own` is the email of the visitor, if it is known."""
    question, names = suggestions.group.question, suggestions.group.names
    answer, window = formatting.represent_suggestions(suggestions), question.window
    others = [name for email, name in name_people(question.all_attendees, names).items() if email != own]
    title = form.values.get("title") or name_meeting(others or ["me"])
    return {
        "asked": question,
        "criteria": suggestions.criteria,
        "people": join_names([*name_people(question.attendees, names).values()]),
        "optional": join_names([*name_people(question.optional_attendees, names).values()] or [""]),
        "start": to_local(window.start, window.zone),
        "end": to_local(window.end, window.zone),
        "last_day": to_local(window.end - 1, window.zone),
        "calendar_notes": explain_calendars(answer, names, language),
        "stretches": [
            describe_stretch(form, suggestions, stretch, title, language) for stretch in suggestions.meetings
        ],
        "series": describe_series(form, suggestions, answer, title, language),
        "reason": explain(answer) if answer["empty_reason"] else "",
        "blockers": explain_blockers(answer, names),
        "alternatives": [
            (
                formatting.describe_alternative(answer, alternative, names),
                format_day_and_time(to_local(meeting.start, window.zone), language),
                link_alternative(form, suggestions, meeting),
            )
            for alternative, meeting in zip(answer.get("alternatives", []), suggestions.alternatives, strict=True)
        ],
    }


def link_alternative(form: AvailabilityQueryForm, suggestions: Suggestions, meeting: Segment) -> str:
    """Return the query that finds this meeting: with its duration, and the missing people as optional attendees."""
    question, present = suggestions.group.question, set(suggestions.group.people.names(meeting.present))
    missing = [email for email in question.attendees if email not in present]
    if missing:
        question = replace(
            question.without(missing), optional_attendees=sorted([*question.optional_attendees, *missing])
        )
        question = replace(question, quorum=len(question.attendees))
    query = build_modified_query_string(form, question, duration=str(meeting.end - meeting.start))
    return query if len(query) <= MAX_QUERY_STRING_LENGTH else ""


def describe_stretch(
    form: AvailabilityQueryForm, suggestions: Suggestions, stretch: Segment, title: str, language: str
) -> dict[str, Any]:
    """Return a time in which the same people can meet, in words, and the `starts` to choose from.

    Each start is exact, and in words: a script puts the chosen one into the links. For the first one, `booking` is the
    query that books it, and `calendar` the URL of a calendar file; both are "" for too many people.
    """
    group, criteria = suggestions.group, suggestions.criteria
    question, people = group.question, group.people
    zone = question.window.zone
    exact_start, exact_end = (format_rfc3339(minute, zone) for minute in (stretch.start, stretch.end))
    # Near a clock change, an hour could go from 02:00 to 02:00.
    around = (stretch.start - CHANGE_MINUTES, stretch.start, stretch.end, stretch.end + CHANGE_MINUTES)
    is_near_change = len({datetime.fromisoformat(format_rfc3339(minute, zone)).utcoffset() for minute in around}) > 1

    def write(exact: str) -> str:
        moment = datetime.fromisoformat(exact)
        return f"{format_time_of_day(moment, language)}{f' ({moment:%Z})' if is_near_change else ''}"

    day, last_day = (format_day(to_local(minute, zone), language) for minute in (stretch.start, stretch.end))
    stride = math.lcm(criteria.step, criteria.align or 1)
    starts = [format_rfc3339(at, zone) for at in range(stretch.start, stretch.end - criteria.duration + 1, stride)]
    first = stretch._replace(end=stretch.start + criteria.duration)
    times = {"start": exact_start, "end": format_rfc3339(first.end, zone)}
    missing = name_people(people.names(people.everyone & ~stretch.present), group.names)
    return {
        "day": day,
        "start": write(exact_start),
        "end": write(exact_end) if last_day == day else f"{last_day}, {write(exact_end)}",
        "exact_start": exact_start,
        "exact_end": exact_end,
        "starts": [(exact, write(exact)) for exact in starts],
        "available_count": stretch.present.bit_count(),
        "missing": [
            (gettext("%(name)s (optional)") if email in question.optional_attendees else "%(name)s") % {"name": name}
            for email, name in missing.items()
        ],
        # A window that is as long as the meeting has no other one, even if the attendees change their weeks.
        "calendar": _link_calendar(form, question, first.start, first.end, title=title),
        "booking": _write_booking(form, question, people.names(stretch.present), times),
    }


def _write_booking(
    form: AvailabilityQueryForm, question: SettledQuestion, attendees: list[str], times: Mapping[str, Any]
) -> str:
    """Return the query that books a meeting, with the fields of the API, or "" if it is too long for a link."""
    fields = {"attendees": attendees, **times, "timezone": question.window.zone.key, "buffer": question.buffer}
    fields |= {"title": form.values["title"]} if "title" in form.values else {}
    query = urlencode(fields, doseq=True, safe="@:/")
    return query if len(query) <= MAX_QUERY_STRING_LENGTH else ""


def _link_calendar(form: AvailabilityQueryForm, question: SettledQuestion, start: int, end: int, **changes: str) -> str:
    """Return the URL of a calendar file for this window, or "" if the question has too many attendees for one."""
    if len(question.all_attendees) > MAX_ATTENDEES_IN_QUERY:
        return ""
    query = QueryDict(build_modified_query_string(form, question, **changes), mutable=True)
    query["start"], query["end"] = (format_rfc3339(minute, question.window.zone) for minute in (start, end))
    if not query["align"]:  # the API does not accept an empty one
        del query["align"]
    query["names"] = "false"  # the file would list in English who is not free
    query[str(api_settings.URL_FORMAT_OVERRIDE)] = ical.FORMAT
    return f"{reverse('suggestions')}?{encode_params(query)}"


def describe_series(
    form: AvailabilityQueryForm, suggestions: Suggestions, answer: dict[str, Any], title: str, language: str
) -> list[dict[str, Any]]:
    """Return the suggested series as the page shows them. `answer` is the JSON of the suggestions.

    Each date that a person misses has the query of a search for that week. For a person who can never come, there is
    `second` instead: the query of a search for another time that suits them.
    """
    question, window = suggestions.group.question, suggestions.group.question.window

    def link_dates(dates: list[str]) -> list[tuple[str, str]]:
        found = []
        for day in map(date.fromisoformat, dates[: formatting.MOST_DATES]):
            monday = day - day.weekday() * DAY
            week = build_modified_query_string(form, question, start=f"{monday}", end=f"{monday + 7 * DAY}")
            query = QueryDict(week, mutable=True)
            del query["repeat"], query["min_attendees"]
            found.append((format_date(day, language), encode_params(query)))
        return found

    def describe_absence(email: str, name: str, dates: list[str], count: int) -> dict[str, Any]:
        if len(dates) == count and email in question.attendees:
            others = sorted({*question.all_attendees} - {email})
            second = replace(question, attendees=[email], optional_attendees=others, quorum=1)
            return {"name": name, "second": build_modified_query_string(form, second, repeat="fortnightly")}
        return {"name": name, "dates": link_dates(dates), "more": max(len(dates) - formatting.MOST_DATES, 0)}

    return [
        {
            "name": formatting.name_series(answer["repeat"], series, language),
            "attendance": formatting.describe_attendance(series),
            "is_complete": series["complete_count"] == series["meetings_count"],
            "absences": [
                describe_absence(email, name, series["absences"][email], count)
                for email, name in [*name_people(series["absences"], suggestions.group.names).items()][:MOST_PEOPLE]
            ],
            "skipped": link_dates(series["skipped"]),
            "clocks": formatting.describe_clocks(answer["timezone"], series, language),
            # `first_meeting` finds this series, wherever it is in the list later.
            "calendar": _link_calendar(
                form, question, window.start, window.end, title=title, first_meeting=series["start"]
            ),
            "booking": _write_booking(
                form,
                question,
                [each for each in question.all_attendees if len(series["absences"].get(each, ())) < count],
                {"repeat": answer["repeat"], **{name: series[name] for name in ("start", "end", "until", "skipped")}},
            ),
        }
        for series in (answer["suggestions"] if suggestions.series else [])
        for count in [series["meetings_count"]]
    ]
