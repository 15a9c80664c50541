"""The page "Find a time"."""

from dataclasses import replace
from typing import Any
from urllib.parse import urljoin

from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseBase, HttpResponseRedirect, QueryDict

from common.contrib.pages.cookies import get_visitor_timezone
from common.contrib.pages.fields import split_addresses
from common.contrib.pages.views import AvailabilityQueryView
from common.scheduling.models import AvailabilityQuery
from common.web.links import get_page_url, get_public_origins
from common.web.security import set_security_headers
from suggestion_service.contrib.find.context import Visitor, build_result_context
from suggestion_service.contrib.find.forms import FindForm
from suggestion_service.services import suggest_meetings

# These differ from the API's defaults: visitors expect several meetings, the best first, on quarter hours.
DEFAULT_PARAMS = {"duration": "60", "prefer": "best", "limit": "5"}
DEFAULT_ALIGN = "15"


class FindView(AvailabilityQueryView):
    """Show the search form, and the best meeting times for its attendees."""

    template_name = "suggestion_service/find.html"
    form_class = FindForm

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        response = super().dispatch(request, *args, **kwargs)
        if not settings.IS_OPEN:  # a script loads the visitor's contacts from user-service
            set_security_headers(response, connections=" ".join(get_public_origins(request)))
        return response

    def get_form(self, request: HttpRequest) -> FindForm:
        """Return the form for the URL.

        The page "My week" links here with one attendee and nothing about the meeting. That only prefills the form.
        """
        params = _apply_defaults(request.GET)
        emails = _list_emails(params, default_attendee=self.get_visitor_email())
        has_meeting_params = "duration" in request.GET or "last_day" in request.GET
        is_prefill_link = len(emails) == 1 and not has_meeting_params
        if "attendees" in request.GET and not is_prefill_link:
            return FindForm.from_query(params if "reschedule" in params else self.add_visitor(params))
        params["attendees"] = "".join(f"{email}\n" for email in emails)
        return FindForm.prefilled(params)

    def render_to_response(self, context: dict[str, Any], **response_kwargs: Any) -> HttpResponse:
        """Add the links to the booking that is being moved, even if the search fails.

        If the booking no longer exists, redirect to its page, which says that it was canceled.
        """
        form, book_url = context["form"], get_page_url(self.request, "book")
        if form.rescheduled_event_id and book_url:
            event_url = urljoin(book_url, form.rescheduled_event_id)  # /event/book becomes /event/{id}
            if context.get("problem", {}).get("code") == "unknown-booking":
                return HttpResponseRedirect(event_url)
            context = {**context, "event_url": event_url, "reschedule_url": f"{event_url}/reschedule"}
        return super().render_to_response(context, **response_kwargs)

    def get_result_context(self, form: FindForm, query: AvailabilityQuery) -> dict[str, Any]:
        suggestions = suggest_meetings(replace(query, include_names=True), form.criteria)
        email = self.get_visitor_email()
        visitor = Visitor(email, get_visitor_timezone(self.request), is_logged_in=bool(email) and not settings.IS_OPEN)
        return build_result_context(form, suggestions, visitor)


def _apply_defaults(params: QueryDict) -> QueryDict:
    params = params.copy()
    for name, default in DEFAULT_PARAMS.items():
        params[name] = params.get(name) or default
    params.setdefault("align", DEFAULT_ALIGN)  # an empty value means "at any minute"
    return params


def _list_emails(params: QueryDict, default_attendee: str) -> list[str]:
    """Return the required and optional attendees in the parameters."""
    values = params.getlist("attendees")
    if default_attendee and not params.get("attendees"):
        values = [default_attendee]
    return [email for value in [*values, *params.getlist("optional_attendees")] for email in split_addresses(value)]
