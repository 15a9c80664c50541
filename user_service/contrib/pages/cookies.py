"""Who visits the page of an event: the keys in the cookies of this browser, and the time zone."""

import re
from http.cookies import Morsel
from itertools import islice
from typing import Any, ClassVar

from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.http.response import HttpResponseBase
from django.utils.translation import gettext
from rest_framework.exceptions import PermissionDenied

from common.api.exceptions import InvalidRequest
from common.contrib.people.cookies import get_visitor_email
from common.middleware import set_security_headers
from common.web.links import get_public_origins
from common.web.views import PageView
from user_service.access.authentication import get_optional_caller
from user_service.access.models import ADMINISTRATOR, Caller
from user_service.contrib.events import store as events
from user_service.contrib.events.authentication import get_client_address
from user_service.contrib.events.identifiers import ID_LENGTH, KEY_LENGTH, generate_key, is_key
from user_service.contrib.events.models import Event, EventAggregate
from user_service.contrib.events.permissions import Credentials

KEY_COOKIE = "w2meet_event"  # the key in use, of the organizer or of one person
OTHERS = "w2meet_event_others"  # those of others who have used this browser
_OPENED = "w2meet_events"  # the ids, for the start page. Safari deletes what scripts store after a week without a visit
LEFT = "w2meet_event_left"  # the name of the last answer that was removed here, as `quote` writes it
CLOCK = "w2meet_event_clock"  # "event" shows its page in the event's own time zone
SAVED = "w2meet_event_saved"  # for the next page to say so
_LONGEST = 400 * 24 * 3600  # seconds: browsers keep no cookie longer
_MOST = 20  # other keys, and events
_KEY = re.compile(rf"(?:^|#|%(?:25)*23)([0-9a-z]{{{KEY_LENGTH}}})(?![0-9a-z])")
# A link, and what programs take for a part of it: punctuation, a no-break space, or the next word.
_LINK = re.compile(rf"(/event/[0-9a-z]{{{ID_LENGTH}}}(?:/[a-z]+)?)[^0-9a-z/].*", re.DOTALL)


def read_key(request: HttpRequest) -> str | None:
    """Return the key that this browser uses for the event of the current path."""
    key = request.COOKIES.get(KEY_COOKIE, "")
    return key if is_key(key) else None


def find_key(text: str) -> str:
    """Return the key in a personal link, or in what mail programs make of one; "" if there is none."""
    found = _KEY.search(text.strip().lower())
    return found[1] if found else ""


def _read_others(request: HttpRequest) -> list[str]:
    """Return the other keys that this browser has for the event, the latest first."""
    return list(islice(filter(is_key, request.COOKIES.get(OTHERS, "").split(".")), _MOST))


def find_others(request: HttpRequest, record: EventAggregate, caller: Caller | None) -> dict[str, str]:
    """Return the keys of others who have used this browser, by name. The organizer may have none: "".

    The user who is logged in needs none: then it is "".
    """
    found: dict[str, str] = {}
    for key in _read_others(request):
        credentials = Credentials(key)
        own = credentials.get_own_participant(record)
        if own or credentials.is_organizer(record.event):
            found.setdefault(own.name if own else "", key)
    if user := Credentials(caller=caller).get_own_participant(record):
        found.setdefault(user.name, "")
    return found


def keep_key(request: HttpRequest, response: HttpResponse, event_id: str, key: str) -> None:
    """Use a key in this browser. The one that was used before stays among the others.

    Only the pages of this event get them. A change may keep the event for much longer than it seems now.
    """
    before = read_key(request)
    others = [other for other in dict.fromkeys([before, *_read_others(request)]) if other and other != key]
    for name, value in ((KEY_COOKIE, key), (OTHERS, ".".join(others[:_MOST]))):
        if value or name in request.COOKIES:
            set_cookie(request, response, name, value, f"/event/{event_id}")


def list_opened(request: HttpRequest) -> list[str]:
    """Return the ids of the events that this browser has opened, the latest first."""
    return list(islice(filter(None, request.COOKIES.get(_OPENED, "").lower().split(".")), _MOST))


def keep_opened(request: HttpRequest, response: HttpResponse, event_id: str) -> None:
    """Have the start page list an event."""
    ids = dict.fromkeys([event_id, *list_opened(request)])
    set_cookie(request, response, _OPENED, ".".join(islice(ids, _MOST)), "/")


def forget_events(request: HttpRequest, response: HttpResponse) -> None:
    """Forget the events that this browser has opened, and the keys of all who have answered in it."""
    for event_id in list_opened(request):
        for name in (KEY_COOKIE, OTHERS, LEFT, CLOCK):
            gone: Morsel[str] = Morsel()
            gone.set(name, "", "")
            gone.update({"path": f"/event/{event_id}", "max-age": "0", "samesite": "Lax"})
            response.cookies[f"{name} {event_id}"] = gone  # several cookies have the same name
    response.delete_cookie(_OPENED, samesite="Lax")


def set_cookie(
    request: HttpRequest, response: HttpResponse, name: str, value: str, path: str, seconds: int = _LONGEST
) -> None:
    response.set_cookie(name, value, seconds, path=path, secure=request.is_secure(), httponly=True, samesite="Lax")


def read_caller(request: HttpRequest) -> Caller | None:
    """Return the logged-in user. With ACCESS=open, all callers are administrators."""
    return ADMINISTRATOR if settings.IS_OPEN else get_optional_caller(request)


class EventPageView(PageView):
    """A page or a form of an event. The link is enough to open it."""

    is_open: ClassVar[bool] = True

    def get_back_url(self) -> str:
        return f"/event/{self.kwargs['event_id']}" if self.request.method == "POST" else ""

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        """Answer, and keep the page out of search engines and shared caches."""
        link, _, key = request.path.lower().partition("#")  # Outlook writes # as %23
        path = _LINK.sub(r"\1", link)
        if request.method == "GET" and request.path != path:
            # The cookie with the visitor's key belongs to the path in small letters.
            request.path = path
            return HttpResponseRedirect(request.get_full_path() + (f"#{find_key(key)}" if key else ""))
        response = super().dispatch(request, *args, **kwargs)
        services = " ".join(get_public_origins(request))
        set_security_headers(response, images=services, connections=services)
        response.headers["X-Robots-Tag"] = "noindex"
        response.headers["Cache-Control"] = "private, no-cache"
        return response

    def get(self, request: HttpRequest, event_id: str, **kwargs: Any) -> HttpResponse:
        """Lead from the address of a form, when it is opened again, to the event."""
        return HttpResponseRedirect(f"/event/{event_id}")

    def credentials(self) -> Credentials:
        # With ?new, somebody else answers in the browser of a user who is logged in.
        if "new" in self.request.GET:
            return Credentials(read_key(self.request), address=get_client_address(self.request))
        caller, visitor = read_caller(self.request), get_visitor_email(self.request)
        return Credentials(read_key(self.request), caller, get_client_address(self.request), visitor=visitor)

    def find_person(self, record: EventAggregate, name: str | None) -> Credentials:
        """Return the credentials for the tab of a person, "" for an organizer without an answer.

        Another may have answered in this browser since the tab was opened.
        """
        credentials = self.credentials()
        own = credentials.get_own_participant(record)
        if name is None or "person" in self.request.GET or name == (own.name if own else ""):
            return credentials
        key = find_others(self.request, record, credentials.caller).get(name)
        if key is None and name and own and own.former_name != record.find_key(name):
            return Credentials(address=credentials.address)  # that answer was removed: the next one is a new person's
        return credentials if key is None else credentials._replace(key=key)

    def check_organizer(self, event: Event) -> None:
        """Raise PermissionDenied in other browsers than the organizer's."""
        if not self.credentials().is_organizer(event):
            text = gettext("Only the organizer can do this. If that is you, open your personal link first.")
            raise PermissionDenied(text)


class KeyPageView(EventPageView):
    """Open a personal link, or let another person answer in the same browser."""

    def post(self, request: HttpRequest, event_id: str) -> HttpResponse:
        """Use the key of a personal link (`key`), or that of someone who has used this browser (`person`).

        Without either, the next answer is that of a new person.
        """
        record, path = events.get(event_id), f"/event/{event_id}"
        if "key" in request.POST:
            key = find_key(request.POST["key"])
            credentials = Credentials(key)
            if not key and record.event.id in request.POST["key"].lower():
                text = gettext(
                    "This is the link for everyone. You find your personal link on the device with which you "
                    "created the event or answered, at the end of the event’s page."
                )
                raise InvalidRequest(text)
            if not (credentials.is_organizer(record.event) or credentials.get_own_participant(record)):
                text = gettext(
                    "This personal link no longer works. Ask the organizer for a new one, or answer under another name."
                )
                raise InvalidRequest(text)
        else:
            caller, person = read_caller(request), request.POST.get("person", "/")  # no name has a slash
            others = find_others(request, record, caller)
            key = others.get(person, "")
            if person not in others and Credentials(caller=caller).get_own_participant(record):
                path += "?new"
        response = HttpResponseRedirect(path)
        keep_key(request, response, record.event.id, key or generate_key())
        return response
