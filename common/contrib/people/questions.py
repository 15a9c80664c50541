"""The base of the pages Find a time and Heat map: the form of a question, and its answer at the URL of the question."""

from collections.abc import Mapping
from datetime import date, datetime, timedelta
from http import HTTPStatus
from typing import Any, ClassVar, Self
from urllib.parse import urlencode, urljoin

from django import forms
from django.core.validators import MaxValueValidator
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect, QueryDict
from django.utils.translation import gettext, gettext_lazy, gettext_noop

from common.api.exceptions import Problem, find_wait
from common.contrib.people.forms import AddressesField, DateInput, SerializerForm, ZoneSelect
from common.domain import timezones
from common.domain.timezones import DAY, MINUTE
from common.domain.window import LAST_YEAR, MAX_SERIES_DAYS, MAX_WINDOW_DAYS, parse_moment
from common.pages.views import NEXT, PeopleView, explain_fault, find_page
from common.scheduling.models import Question
from common.scheduling.views import MAX_ATTENDEES_IN_QUERY, QuestionSerializer

MAX_LINK = 32_000  # characters; servers accept request lines of up to 64 kB
FEWEST_PEOPLE = 2  # in a meeting
BAD_DAYS = gettext_noop(
    "The last day can’t be in the past or before the first day, and at most %(days)s days after it, or %(series)s if "
    "you meet regularly."
)


class LastDayInput(DateInput):
    """The last day of a window: the day before the API's `end`, if the query string has that."""

    def value_from_datadict(self, data: Mapping[str, Any], files: Any, name: str) -> Any:
        text = data.get(name, "")
        if name in data or not (end := data.get("end")):
            return text
        try:
            moment = parse_moment(end, may_be_local=True)
        except ValueError:
            return end
        return ((moment - MINUTE).date() if isinstance(moment, datetime) else moment - DAY).isoformat()


class QuestionForm(SerializerForm):
    """When can this group meet?

    The form reads a query string with the API's parameters, so that links can be shared. Only `last_day` differs:
    `as_query` turns it into the API's `end`.
    """

    serializer: ClassVar[type[QuestionSerializer]] = QuestionSerializer
    api_names = {"end": "last_day"}
    field_order = ("attendees", "start", "last_day", "timezone")  # the others follow

    attendees = AddressesField(
        label=gettext_lazy("Who must come?"),
        help_text=gettext_lazy("Email addresses, separated by commas, spaces or new lines."),
        error_messages={"required": gettext_lazy("Enter at least one email address.")},
    )
    optional_attendees = AddressesField(
        label=gettext_lazy("Who else, if possible?"),
        help_text=gettext_lazy("Nice to have, but you can meet without them."),
        rows=2,
        required=False,
    )
    min_attendees = forms.IntegerField(
        label=gettext_lazy("At least how many of them?"),
        help_text=gettext_lazy("Leave empty for all."),
        min_value=1,
        required=False,
        widget=forms.NumberInput(attrs={"inputmode": "numeric"}),
    )
    start = forms.CharField(
        label=gettext_lazy("First day"), help_text=gettext_lazy("Today if empty."), required=False, widget=DateInput
    )
    last_day = forms.DateField(
        label=gettext_lazy("Last day"),
        help_text=gettext_lazy("A week later if empty."),
        required=False,
        widget=LastDayInput,
        validators=[MaxValueValidator(date(LAST_YEAR, 12, 31), f"No later than the year {LAST_YEAR}.")],
    )
    timezone = forms.CharField(label=gettext_lazy("Time zone"), required=False, widget=ZoneSelect)
    buffer = forms.IntegerField(required=False, widget=forms.HiddenInput)  # part of a link, but not of the form

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.values: dict[str, Any] = {}
        self.sent: dict[str, Any] = {}
        if self["timezone"].value() not in timezones.names():
            self.fields["timezone"].widget.attrs["data-own-zone"] = True

    @classmethod
    def from_query(cls, query: QueryDict) -> Self:
        """Return a bound form if the query has attendees, or else an empty form with the query's other values."""
        return cls(query) if "attendees" in query else cls.prefilled(query)

    @classmethod
    def prefilled(cls, query: QueryDict) -> Self:
        """Return a form that shows the query, but is not answered yet."""
        texts = {name: field.widget.value_from_datadict(query, {}, name) for name, field in cls.base_fields.items()}
        return cls(initial={name: text for name, text in texts.items() if text})

    @property
    def question(self) -> Question:
        return Question.from_validated(self.values)

    def as_query(self) -> QueryDict:
        """Return the question of a valid form as a query string for the API and for other pages."""
        query = QueryDict(mutable=True)
        for name, value in self.sent.items():
            if isinstance(value, list):
                query.setlist(name, write_emails(self.values[name]))
            else:
                query[name] = str(value)
        return query

    def clean(self) -> None:
        written = self.cleaned_data.items()
        self.sent = {"end" if name == "last_day" else name: value for name, value in written if value}
        if last_day := self.sent.get("end"):
            exact = "last_day" not in self.data
            self.sent["end"] = self.data["end"] if exact else (last_day + timedelta(days=1)).isoformat()
        # A script chooses the browser's own time zone. Without JavaScript, times are in UTC.
        self.values = self.validate_with(self.serializer, {"timezone": timezones.DEFAULT} | self.sent)

    def describe_error(self, error: Mapping[str, str]) -> str:
        if error["code"] == "invalid_window":
            return gettext(BAD_DAYS) % {"days": MAX_WINDOW_DAYS, "series": MAX_SERIES_DAYS}
        return super().describe_error(error)


class QuestionView(PeopleView):
    """Show the form and, if the URL has a question, the answer. Problems are shown above the form."""

    form_class: ClassVar[type[QuestionForm]] = QuestionForm

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        form: Any = self.make_form(request)
        if not form.is_valid():
            status = HTTPStatus.BAD_REQUEST if form.is_bound else HTTPStatus.OK
            return self.render_to_response({"form": form}, status=status)
        if "last_day" in request.GET:  # the form was sent: redirect to the short URL of its question
            return HttpResponseRedirect(f"{request.path}?{write_query(form.as_query())}")
        try:
            question = link(form)
            address = request.build_absolute_uri(f"{request.path}?{question}")
            context = {"form": form, "question": question, "address": address}
            return self.render_to_response(context | self._answer_for_known(request, form))
        except Problem as fault:
            wait = find_wait(fault)
            problem = {"status": fault.status_code, "detail": explain_fault(fault), "wait": wait, **fault.extra}
            headers = {"Retry-After": str(wait)} if wait else {}
            context = describe_fault(request, form, problem)
            return self.render_to_response(context, status=fault.status_code, headers=headers)

    def make_form(self, request: HttpRequest) -> QuestionForm:
        return self.form_class.from_query(request.GET)

    def _answer_for_known(self, request: HttpRequest, form: Any) -> dict[str, Any]:
        """Answer the question. If some of several people are unknown, answer for the others, and say so."""
        question = form.question
        try:
            return self.answer(form, question)
        except Problem as fault:
            unknown = fault.extra.get("unknown_attendees", [])
            others = question.without(set(unknown))
            if not unknown or not others.attendees or len(others.all_attendees) < FEWEST_PEOPLE:
                raise
            query = write_question(form, others)
            return {
                **describe_fault(request, form, {"unknown_attendees": unknown}),
                "others": query if len(query) <= MAX_LINK else "",
                **self.answer(form, others),
            }

    def answer(self, form: Any, question: Question) -> dict[str, Any]:
        """Answer the question of a valid form. Return the template context. Raise Problem."""
        raise NotImplementedError


def describe_fault(request: HttpRequest, form: QuestionForm, problem: Mapping[str, Any]) -> dict[str, Any]:
    """Return the template context of a question with a problem. Errors of the form itself come first."""
    if form.errors:
        return {"form": form}
    question = link(form) if form.is_bound else ""
    unknown = problem.get("unknown_attendees", [])
    return {"form": form, "problem": problem, "question": question, "invitation": invite(request, question, unknown)}


def invite(request: HttpRequest, question: str, emails: list[str]) -> str:
    """Return a link with which people create their week, and which leads them back to the question."""
    week, find = find_page(request, "week"), find_page(request, "find")
    if not (week and find and question):
        return ""
    query = {NEXT: f"{urljoin(request.build_absolute_uri('/'), find)}?{question}"}
    if len(emails) == 1:
        query["email"] = emails[0]
    return f"{urljoin(request.build_absolute_uri('/'), week)}?{urlencode(query)}"


def write_question(form: QuestionForm, question: Question, **changes: str) -> str:
    """Return the query string of a form for the people of another question, with other changes."""
    query = form.as_query()
    for name, emails in (("attendees", question.attendees), ("optional_attendees", question.optional_attendees)):
        query.setlist(name, write_emails(emails))
    if question.quorum == len(question.attendees) and not query.get("repeat"):  # the default, except for a series
        query.pop("min_attendees", None)
    else:
        query["min_attendees"] = str(question.quorum)
    for name, value in changes.items():
        query[name] = value
    return write_query(query)


def write_emails(emails: list[str]) -> list[str]:
    """Return emails for a query string. Many become one text, because Django reads at most 1,000 parameters."""
    return emails if len(emails) <= MAX_ATTENDEES_IN_QUERY else [", ".join(emails)]


def link(form: QuestionForm) -> str:
    """Return the question of a valid form as a query string, or "" if it is too long for a link."""
    query = write_query(form.as_query())
    return query if len(query) <= MAX_LINK else ""


def write_query(query: QueryDict) -> str:
    """Return a readable query string: without percent signs where the characters are allowed."""
    return query.urlencode(safe="@:/,")
