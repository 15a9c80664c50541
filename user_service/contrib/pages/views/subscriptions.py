"""Subscribe to the emails of an event, and unsubscribe from them."""

from http import HTTPStatus
from typing import Any

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.decorators import method_decorator
from django.utils.translation import gettext
from django.views.decorators.csrf import csrf_exempt
from rest_framework.exceptions import ValidationError

from common.api.emails import parse_email
from common.contrib.pages.summary import MeetingSummary
from common.exceptions import InvalidRequest
from common.web.i18n import get_language_tag
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.exceptions import TooManyParticipants
from user_service.contrib.meetings.models import MAX_PARTICIPANTS, EventAggregate
from user_service.contrib.meetings.permissions import Credentials, RateLimit
from user_service.contrib.notifications import tokens
from user_service.contrib.notifications.services import subscriptions
from user_service.contrib.notifications.services.recipients import get_recipient_timezone
from user_service.contrib.notifications.store import MAX_OPT_INS_PER_DAY
from user_service.contrib.pages import authentication, cookies
from user_service.contrib.pages.context.summary import build_summary
from user_service.contrib.pages.paths import event_path
from user_service.contrib.pages.views.attendance import (
    ATTENDANCE_ACTIONS,
    format_unsubscribe_text,
    render_attendance,
    update_attendance,
)
from user_service.contrib.pages.views.base import Confirmation, ConfirmView


# Email clients post the one-click unsubscribe without a CSRF token. A forged request cannot use the visitor's key,
# because browsers do not send its SameSite cookie with a cross-site POST.
@method_decorator(csrf_exempt, name="dispatch")
class SubscriptionView(ConfirmView):
    """Request a subscription, confirm it (`?token=`), or decline the meeting or unsubscribe (`?stop=`)."""

    template_name = "user_service/event_message.html"
    recipient = ""  # the address to which the request's link was sent

    def build_summary(self, aggregate: EventAggregate) -> MeetingSummary:
        timezone_name = self.recipient and get_recipient_timezone(aggregate, self.recipient)
        return build_summary(aggregate, timezone_name) if timezone_name else super().build_summary(aggregate)

    def get(self, request: HttpRequest, event_id: str, **kwargs: Any) -> HttpResponse:
        """Ask for confirmation only, because virus scanners open the links in emails too."""
        if "stop" in request.GET:
            email = subscriptions.get_link_recipient(event_id, request.GET["stop"])
            return render_attendance(request, event_id, email, authentication.get_page_caller(request))
        if "token" in request.GET:
            self.recipient = tokens.parse_recipient(event_id, request.GET["token"])
            confirmation = Confirmation(
                action="mail",
                title=gettext("Send emails to %(email)s?") % {"email": self.recipient},
                text=_format_subscription_text(),
                confirm_label=gettext("Yes, email me"),
                redirects=False,
            )
            return self.render_confirmation(confirmation)
        return super().get(request, event_id)

    def post(self, request: HttpRequest, event_id: str) -> HttpResponse:
        if "stop" in request.GET:
            token = request.GET["stop"]
            if any(request.POST.get(action) for action in ATTENDANCE_ACTIONS):
                return update_attendance(request, event_id, subscriptions.get_link_recipient(event_id, token))
            self.recipient = subscriptions.unsubscribe_by_link(event_id, token)
            return self._render_message(gettext("You are unsubscribed"), format_unsubscribe_text(self.recipient))
        if "token" in request.GET:
            return self._subscribe(event_id, tokens.parse_opt_in_token(event_id, request.GET["token"]))
        return self._send_opt_in(event_id)

    def _subscribe(self, event_id: str, subscription: tokens.Subscription) -> HttpResponse:
        subscriptions.subscribe(event_id, subscription)
        self.recipient = subscription.email
        response = self._render_message(gettext("We’ll keep you posted"), _format_subscription_text())
        if subscription.participant_key:  # the email may be opened on another device
            cookies.set_key(self.request, response, event_id, subscription.participant_key)
        return response

    def _send_opt_in(self, event_id: str) -> HttpResponse:
        aggregate = event_store.get(event_id)
        event = aggregate.event
        credentials = authentication.get_visitor_credentials(self.request, aggregate)
        is_organizer = credentials.is_organizer(event)
        participant = credentials.get_own_participant(aggregate)
        if not (event.slot or is_organizer or participant):
            return super().get(self.request, event_id)  # the visitor has to answer first

        credentials.check_rate_limit(RateLimit.EMAIL)
        try:
            email = parse_email(self.request.POST.get("email", ""))
        except ValidationError:
            return self._render_invalid_email(aggregate)
        if not subscriptions.is_available():
            raise InvalidRequest(gettext("This site sends no email."))

        language = get_language_tag()
        if is_organizer:
            answer_count = _parse_answer_count(self.request.POST.get("count") or "0")
            subscription = tokens.Subscription(
                email=email, participant_digest="", answer_count=answer_count, language=language
            )
        elif participant:
            subscription = tokens.Subscription(
                email=email,
                participant_digest=participant.key_digest,
                answer_count=0,
                language=language,
                participant_key=_get_participant_key(aggregate, credentials.key),
            )
        else:  # an unidentified visitor of a meeting, who may be an attendee without the link to decline
            subscriptions.resend_unsubscribe_link(aggregate, email)
            # The message is the same for every address, so that it does not reveal who is invited.
            text = gettext("If %(email)s is invited, we’ll send it the link again. Nobody else gets an email.")
            return self._render_inbox_message(gettext("Invited? Check your inbox"), text % {"email": email})

        subscriptions.request_subscription(event, subscription)
        text = gettext("Open the link in our email to %(email)s. Check your spam folder, too.")
        return self._render_inbox_message(gettext("Check your inbox"), text % {"email": email})

    def _render_invalid_email(self, aggregate: EventAggregate) -> HttpResponse:
        data = self.request.POST
        context = {
            "title": gettext("Your email"),
            "event": aggregate.event,
            "summary": self.build_summary(aggregate),
            "email": data.get("email", ""),
            "hidden_fields": {name: data[name] for name in ("as", "count") if name in data},
            "error": gettext("Enter a valid email address."),
        }
        return render(self.request, "user_service/event_email_form.html", context, status=HTTPStatus.BAD_REQUEST)

    def _render_inbox_message(self, title: str, text: str) -> HttpResponse:
        """Always name the limit. Reporting that it is reached would reveal what others have requested."""
        limit = gettext("An address gets at most %(count)s such emails a day.") % {"count": MAX_OPT_INS_PER_DAY}
        return self._render_message(title, f"{text} {limit}")

    def _render_message(self, title: str, text: str) -> HttpResponse:
        event_id = self.kwargs["event_id"]
        summary = self.build_summary(event_store.get(event_id))
        context = {"title": title, "summary": summary, "text": text, "back_url": event_path(event_id)}
        return render(self.request, self.template_name, context)


def _get_participant_key(aggregate: EventAggregate, key: str | None) -> str:
    """Return the key if it belongs to a participant, or else "".

    A participant who is identified by their login may have a key cookie that matches no participant.
    """
    return key if key and Credentials(key=key).get_own_participant(aggregate) else ""


def _parse_answer_count(text: str) -> int:
    """Parse the number of answers at which the organizer gets an email. 0 means no such email."""
    try:
        count = int(text)
    except ValueError:
        raise TooManyParticipants from None
    if not 0 <= count <= MAX_PARTICIPANTS:
        raise TooManyParticipants
    return count


def _format_subscription_text() -> str:
    return gettext("We’ll email you the scheduled time for your calendar, and any changes.")
