"""Mail about an event, for people who want it.

Anyone could enter the address of a stranger. So the owner of the mailbox is asked first, in a mail without a word of
others. What they agree to is encrypted in its link, so the store shows no address of those who do not.
"""

from contextlib import suppress
from dataclasses import replace
from time import time
from typing import Any

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.decorators import method_decorator
from django.utils.translation import gettext
from django.views.decorators.csrf import csrf_exempt
from rest_framework.exceptions import ValidationError

from common.api.emails import parse_email
from common.api.exceptions import Conflict, InvalidRequest
from common.web.i18n import get_page_language
from user_service.contrib.events import store as events
from user_service.contrib.events.exceptions import TooManyParticipants, UnknownParticipant
from user_service.contrib.events.links import build_event_url
from user_service.contrib.events.models import MAX_PARTICIPANTS, EventAggregate
from user_service.contrib.events.notice import Notice
from user_service.contrib.events.permissions import Credentials
from user_service.contrib.events.services.participants import remove_participant
from user_service.contrib.notifications import store as mail
from user_service.contrib.notifications.services.pending import read_token, write_time, write_token
from user_service.contrib.pages.cookies import keep_key
from user_service.contrib.pages.views.schedule import AskingView

QUESTION_MINUTES = 24 * 60  # after an outage of the mail server, it may still be welcome


@method_decorator(csrf_exempt, name="dispatch")  # mail programs send `stop`, and other sites no key of this one
class MailPageView(AskingView):
    """Ask the owner of a mailbox whether they want mail, and whether they can still come."""

    def get(self, request: HttpRequest, event_id: str, **kwargs: Any) -> HttpResponse:
        """Show the question to which a link in a mail leads. Scanners of mail open it, too."""
        if "stop" in request.GET:
            [email] = read_token(request.GET["stop"], f"stop {event_id}")
            record = events.get(event_id)
            people = [
                each for each in record.answers.values() if record.event.slot and each.notification_email == email
            ]
            title = gettext("Can’t come, or no more mail?") if people else gettext("No more mail about this event?")
            zone = people[0].timezone if people else record.event.timezone
            time = write_time(record, zone, get_page_language(request)) if record.event.slot else ""
            return self._say(title, _explain_end(email), people=people, event=record.event, time=time, is_question=True)
        if "token" in request.GET:
            email, *_ = read_token(request.GET["token"], event_id)
            title, yes = gettext("Mail to %(email)s?") % {"email": email}, gettext("Yes, mail me")
            return self.ask(event_id, "mail", title, _explain_mail(), yes)
        return super().get(request, event_id)

    def post(self, request: HttpRequest, event_id: str) -> HttpResponse:
        """Note what the owner of the mailbox has decided or, without such a link, ask them."""
        if "stop" in request.GET:
            [email] = read_token(request.GET["stop"], f"stop {event_id}")
            if name := request.POST.get("remove"):
                event = events.get(event_id).event
                if event.slot is None:
                    text = gettext("No time is agreed at the moment. Go back to the event, and reload the page.")
                    raise Conflict(text)
                with suppress(UnknownParticipant):  # a second click
                    remove_participant(event_id, name, Credentials(notification_email=email))
                return self._say(event.title, gettext("The organizer sees that you can’t come."))
            events.update(event_id, lambda record: _leave_out(record, email))
            return self._say(gettext("No more mail about this event"), _explain_end(email))
        if "token" in request.GET:
            email, key, count, language, *own_key = read_token(request.GET["token"], event_id)
            events.update(event_id, lambda record: _invite(record, email, key, count, language))
            response = self._say(gettext("We’ll keep you posted"), _explain_mail())
            if any(own_key):  # people read mail on their other devices, too. Links of 1.5 have none
                keep_key(request, response, event_id, own_key[0])
            return response
        return self._send_question(request, event_id)

    def _send_question(self, request: HttpRequest, event_id: str) -> HttpResponse:
        record, credentials = events.get(event_id), self.credentials()
        is_organizer, own = credentials.is_organizer(record.event), credentials.get_own_participant(record)
        if not (is_organizer or own or record.event.buffer is not None):
            return super().get(request, event_id)  # there, people can answer
        credentials.limit("mail")
        try:
            email = parse_email(request.POST.get("email", ""))
        except ValidationError:
            raise InvalidRequest(gettext("Enter a valid email address.")) from None
        if not (settings.MAIL_URL and settings.CALENDAR_KEYS):
            raise InvalidRequest(gettext("This site sends no mail."))
        count = (is_organizer and request.POST.get("count")) or "0"
        if not count.isdecimal() or int(count[:4]) > MAX_PARTICIPANTS:
            raise TooManyParticipants
        sent = gettext("Open the link in our mail to %(email)s. Check your spam folder, too: we only ask once a day.")
        end, language = int(time()) // 60 + QUESTION_MINUTES, get_page_language(request)
        if not (is_organizer or own):  # calendar programs may hide the text of an invitation, with the way out
            if email in record.invited:  # nobody else learns who is
                link = f"{build_event_url(record.event)}/mail?stop={write_token(f'stop {event_id}', email)}"
                text = f"{gettext('Can’t come, or no more mail?')} {link}"
                notice = Notice(event_id, 0, end, record.event.title, is_canceled=True, text=text)
                mail.ask(event_id, email, write_token(event_id, email), notice)
            return self._say(gettext("Check your inbox"), sent % {"email": email})
        is_guest = own and not is_organizer
        wish = own.key if own and is_guest else "", int(count)
        own_key = credentials.key if is_guest and Credentials(credentials.key).get_own_participant(record) else ""
        token = write_token(event_id, email, *wish, language, own_key)
        text = gettext(
            "Would you like to get the time of an event by mail? Open this page, and press the button:\n\n"
            "%(link)s\n\nIf you didn’t ask for this, ignore this mail."
        )
        text %= {"link": f"{build_event_url(record.event)}/mail?token={token}"}
        notice = Notice(event_id, 0, end, gettext("Mail from W2Meet?"), is_canceled=True, text=text)
        mail.ask(event_id, email, token, notice, " ".join(map(str, wish)))  # others may share the mailbox
        return self._say(gettext("Check your inbox"), sent % {"email": email})

    def _say(self, title: str, text: str, **more: Any) -> HttpResponse:
        context = {"title": title, "text": text, "back": f"/event/{self.kwargs['event_id']}", **more}
        return render(self.request, "user_service/event_mail.html", context)


def _explain_mail() -> str:
    return gettext("We’ll mail you the agreed time for your calendar, and any changes.")


def _explain_end(email: str) -> str:
    return gettext("We won’t mail %(email)s again, even if the time changes.") % {"email": email}


def _invite(record: EventAggregate, email: str, key: str, count: int, language: str) -> EventAggregate:
    """Return the record with a mailbox of the organizer or, with the digest of their `key`, of one who has answered."""
    event, answers = record.event, record.answers
    if key:
        name = next((name for name, answer in answers.items() if answer.key == key), None)
        if name is None:
            raise UnknownParticipant(email)
        answer = replace(answers[name], notification_email=email, language=language)
        return record._replace(answers={**answers, name: answer})
    if len(event.invited) >= MAX_PARTICIPANTS:
        raise TooManyParticipants
    waiting = {**event.waiting, email: count} if count else event.waiting
    return record._replace(event=replace(event, invited={**event.invited, email: language}, waiting=waiting))


def _leave_out(record: EventAggregate, email: str) -> EventAggregate:
    invited, waiting = dict(record.event.invited), dict(record.event.waiting)
    for each in (invited, waiting):
        each.pop(email, None)
    answers = {
        name: replace(answer, notification_email="", language="") if answer.notification_email == email else answer
        for name, answer in record.answers.items()
    }
    return record._replace(event=replace(record.event, invited=invited, waiting=waiting), answers=answers)
