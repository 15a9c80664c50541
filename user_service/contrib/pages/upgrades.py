"""Delete the organizers' keys that release 1.9 stored in the browsers of logged-in users.

That release listed their events in a cookie. A logout deletes the keys, and so does the next request for any event,
because the session may have been ended from another device.
"""

from django.http import HttpRequest, HttpResponse

from user_service.contrib.pages import cookies

_LOGIN_EVENTS_COOKIE = "w2meet_login_events"


def has_login_keys(request: HttpRequest) -> bool:
    return bool(cookies.get_event_ids(request, _LOGIN_EVENTS_COOKIE))


def delete_login_keys(request: HttpRequest, response: HttpResponse) -> None:
    if event_ids := cookies.get_event_ids(request, _LOGIN_EVENTS_COOKIE):
        cookies.delete_event_cookies(response, event_ids, cookies.KEY_COOKIES)
        response.delete_cookie(_LOGIN_EVENTS_COOKIE, samesite="Lax")
