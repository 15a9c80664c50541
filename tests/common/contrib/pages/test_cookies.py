"""The cookie that remembers a visitor's email with ACCESS=open."""

from typing import Any

import pytest
from django.http import HttpResponse
from django.test import RequestFactory

from common.contrib.pages.cookies import delete_visitor_email, get_visitor_email, set_visitor_email

ANN = "ann@example.org"


@pytest.mark.parametrize("is_open", [True, False])
def test_email_is_stored_and_believed_only_with_open_access(settings: Any, is_open: bool) -> None:
    settings.IS_OPEN = is_open
    request, response = RequestFactory().get("/", headers={"Cookie": f"w2meet_email={ANN}"}), HttpResponse()

    set_visitor_email(request, response, ANN)

    assert ("w2meet_email" in response.cookies) == is_open
    assert get_visitor_email(request) == (ANN if is_open else "")


def test_email_is_stored_and_deleted_for_the_session_domain(settings: Any) -> None:
    settings.SESSION_DOMAIN = "example.org"
    stored, deleted = HttpResponse(), HttpResponse()

    set_visitor_email(RequestFactory().get("/"), stored, ANN)
    delete_visitor_email(deleted)

    assert stored.cookies["w2meet_email"]["domain"] == deleted.cookies["w2meet_email"]["domain"] == "example.org"
