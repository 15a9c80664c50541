"""The base view of the pages "Find a time" and "Heat map"."""

from collections.abc import Mapping
from contextlib import suppress
from http import HTTPStatus
from typing import Any, ClassVar
from urllib.parse import urlencode, urljoin

from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect, QueryDict

from common.api.emails import normalize_email
from common.contrib.pages import cookies
from common.contrib.pages.fields import split_addresses
from common.contrib.pages.queries import (
    MAX_QUERY_STRING_LENGTH,
    AvailabilityQueryForm,
    build_modified_query_string,
    build_query_string,
    encode_params,
)
from common.exceptions import APIProblem, get_retry_after
from common.scheduling.models import AvailabilityQuery
from common.web.links import NEXT_PARAM, get_page_url
from common.web.views import PageView, format_exception

MIN_MEETING_SIZE = 2
MAX_REDIRECT_LENGTH = 8_000  # Django allows 16 kB, which is all that a proxy may buffer for the headers together


class AvailabilityQueryView(PageView):
    """Show a query form and, if the URL contains a query, its result. Errors appear above the form.

    Subclasses implement `get_result_context`.
    """

    form_class: ClassVar[type[AvailabilityQueryForm]] = AvailabilityQueryForm

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        form = self.get_form(request)
        if not form.is_valid():
            status = HTTPStatus.BAD_REQUEST if form.is_bound else HTTPStatus.OK
            return self.render_to_response({"form": form}, status=status)
        if "last_day" in request.GET:  # the form was submitted: redirect to the canonical URL of its query
            canonical_url = f"{request.path}?{encode_params(form.to_query_dict())}"
            if len(canonical_url) <= MAX_REDIRECT_LENGTH:
                return HttpResponseRedirect(canonical_url)

        query_string = build_query_string(form)
        context = {
            "form": form,
            "query_string": query_string,
            "share_url": request.build_absolute_uri(f"{request.path}?{query_string}"),
        }
        try:
            context.update(self._run_query(form))
        except APIProblem as exc:
            return self._render_problem(form, exc)
        return self.render_to_response(context)

    def get_form(self, request: HttpRequest) -> AvailabilityQueryForm:
        return self.form_class.from_query(self.add_visitor(request.GET))

    def get_visitor_email(self) -> str:
        """Return the email of the login or, with ACCESS=open, the one that the browser remembers. It may be empty."""
        if settings.IS_OPEN:
            return cookies.get_visitor_email(self.request)
        return getattr(self.request.user, "email", None) or ""

    def add_visitor(self, params: QueryDict) -> QueryDict:
        """Return the search with the logged-in visitor, unless it names them. They attend whatever they book."""
        email = self.get_visitor_email()
        if settings.IS_OPEN or not email:
            return params
        attendees = split_addresses("\n".join(params.getlist("attendees")))
        optional_attendees = split_addresses("\n".join(params.getlist("optional_attendees")))
        if not attendees or email in map(normalize_email, [*attendees, *optional_attendees]):
            return params
        params = params.copy()
        params.appendlist("attendees", email)
        with suppress(ValueError):  # there is no quorum, or the form reports it
            if (quorum := int(params.get("min_attendees", ""))) > 0:
                params["min_attendees"] = str(quorum + 1)  # it counts the others
        return params

    def get_result_context(self, form: Any, query: AvailabilityQuery) -> dict[str, Any]:
        """Run a query, and return the template context for its result. May raise `APIProblem`.

        `form` is a valid instance of `form_class`. `query` is its query, possibly without some unknown attendees.
        """
        raise NotImplementedError

    def _run_query(self, form: AvailabilityQueryForm) -> dict[str, Any]:
        """Return the context for the result. If some attendees are unknown, report them and query the rest."""
        query = form.query
        try:
            return self.get_result_context(form, query)
        except APIProblem as exc:
            unknown_attendees = exc.extra.get("unknown_attendees", [])
            reduced_query = query.without(set(unknown_attendees))
            can_meet = reduced_query.attendees and len(reduced_query.all_attendees) >= MIN_MEETING_SIZE
            if not unknown_attendees or not can_meet:
                raise

        context = build_error_context(self.request, form, {"unknown_attendees": unknown_attendees})
        query_string = build_modified_query_string(form, reduced_query)
        context["reduced_query_string"] = query_string if len(query_string) <= MAX_QUERY_STRING_LENGTH else ""
        context.update(self.get_result_context(form, reduced_query))
        return context

    def _render_problem(self, form: AvailabilityQueryForm, exc: APIProblem) -> HttpResponse:
        retry_after = get_retry_after(exc)
        problem = {
            "code": exc.default_code,
            "status": exc.status_code,
            "detail": format_exception(exc),
            "wait": retry_after,
            **exc.extra,
        }
        headers = {"Retry-After": str(retry_after)} if retry_after else {}
        context = build_error_context(self.request, form, problem)
        return self.render_to_response(context, status=exc.status_code, headers=headers)


def build_error_context(
    request: HttpRequest, form: AvailabilityQueryForm, problem: Mapping[str, Any]
) -> dict[str, Any]:
    """Return the template context for a query that failed. The form's own errors take precedence over `problem`."""
    if form.errors:
        return {"form": form}
    query_string = build_query_string(form) if form.is_bound else ""
    return {
        "form": form,
        "problem": problem,
        "query_string": query_string,
        "invitation_url": build_invitation_url(request, query_string, problem.get("unknown_attendees", [])),
    }


def build_invitation_url(request: HttpRequest, query_string: str, emails: list[str]) -> str:
    """Return a link at which unknown attendees enter their availability, and are then redirected to the query."""
    week_url = get_page_url(request, "week")
    find_url = get_page_url(request, "find")
    if not (week_url and find_url and query_string):
        return ""
    base_url = request.build_absolute_uri("/")
    params = {NEXT_PARAM: f"{urljoin(base_url, find_url)}?{query_string}"}
    if len(emails) == 1:
        params["email"] = emails[0]
    return f"{urljoin(base_url, week_url)}?{urlencode(params)}"
