"""The page Tokens and sessions."""

import logging
import re

import pytest
from django.test import Client

from tests.support.access.tokens import ANN, APIRequest
from tests.support.pages.login import log_in, submit_form
from tests.support.system.commands import call, get_audit_lines
from user_service.access.services.tokens import verify_token
from user_service.store import tokens

PATH = "/login/tokens"


def create(browser: Client, **fields: object) -> str:
    """Create a token on the page, and return it."""
    page = submit_form(browser, PATH, **{"name": "Backup", "days": 7, "scopes": ["self"]} | fields)
    assert page.status_code == 200, page.content
    assert page["Cache-Control"] == "no-store"
    return re.findall(r'value="(w2m_\w+)"', page.text)[0]


def test_token_is_shown_once_and_can_be_revoked(ann: str, api_request: APIRequest) -> None:
    browser = log_in(ann)

    secret = create(browser)

    assert api_request("GET", "/me", secret).json() == {
        "email": ANN,
        "name": "Ann",
        "is_stored": True,
        "scopes": ["self"],
    }
    page = browser.get(PATH).text
    assert secret not in page
    (token_id,) = re.findall(r'value="(\w+)" aria-label="Yes, revoke: Backup"', page)
    assert submit_form(browser, PATH, revoke=token_id)["Location"] == PATH
    assert api_request("GET", "/me", secret).status_code == 401


def test_session_can_be_ended_from_another_browser(ann: str) -> None:
    here, there = log_in(ann), log_in(ann)
    (other,) = re.findall(r'value="(\w+)" aria-label="Log out there', here.get(PATH).text)

    assert submit_form(here, PATH, revoke=other)["Location"] == PATH
    assert there.get(PATH).status_code == 302

    (action,) = re.findall(r'formaction="([^"]+)">Log out<', here.get(PATH).text)
    assert submit_form(here, action, PATH)["Location"] == "/login"
    assert here.get(PATH).status_code == 302


@pytest.mark.parametrize("fields", [{"days": 366}, {"name": " "}, {"scopes": []}, {"scopes": ["all"]}])
def test_invalid_input_creates_nothing(ann: str, api_request: APIRequest, fields: dict[str, object]) -> None:
    browser = log_in(ann)

    page = submit_form(browser, PATH, **{"name": "Backup", "days": 7, "scopes": ["self"]} | fields)

    assert page.status_code == 400
    assert len(api_request("GET", "/tokens", ann).json()["results"]) == 2


def test_nobody_can_grant_scopes_that_they_do_not_have(ann: str, bob: str, api_request: APIRequest) -> None:
    browser = log_in(ann)

    assert "users:write" not in browser.get(PATH).text
    assert submit_form(browser, PATH, name="Evil", days=7, scopes=["self", "users:write"]).status_code == 403
    (foreign,) = api_request("GET", "/tokens", bob).json()["results"]
    assert submit_form(browser, PATH, revoke=foreign["id"]).status_code == 404
    assert api_request("GET", "/me", bob).status_code == 200


def test_chain_of_tokens_leads_through_a_browser_session(
    ann: str, api_request: APIRequest, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.INFO)
    first_id = verify_token(ann).token_id
    browser = log_in(ann)
    child = create(browser, days=365)
    [session_id] = [token.id for token in tokens.get_all(ANN) if token.is_session]
    submit_form(browser, "/logout", PATH)

    assert [re.sub(r" object user:\S+", "", line) for line in get_audit_lines(caplog)] == [
        f"token created by token {first_id} token:{session_id}",
        f"token created by token {session_id} token:{verify_token(child).token_id}",
        f"token revoked by token {session_id} token:{session_id}",
    ]
    assert api_request("GET", "/me", child).status_code == 200
    call("revoke_token", ANN, first_id)
    assert [api_request("GET", "/me", secret).status_code for secret in (ann, child)] == [401, 401]


def test_browser_whose_token_was_revoked_is_not_listed(ann: str) -> None:
    browser = log_in(ann)
    other = create(browser)
    log_in(other)
    assert "Another browser" in browser.get(PATH).text

    submit_form(browser, PATH, revoke=verify_token(other).token_id)

    assert "Another browser" not in browser.get(PATH).text


def get_question(browser: Client, token_id: str) -> str:
    """Return the confirmation of the button that revokes this token."""
    [question] = re.findall(
        rf'<details class="ask">((?:(?!<details).)*)value="{token_id}"', browser.get(PATH).text, re.DOTALL
    )
    return question


def test_page_names_the_tokens_that_end_with_one(ann: str, api_request: APIRequest) -> None:
    browser = log_in(ann)
    leaked = create(browser)
    child = api_request("POST", "/tokens", leaked, {"name": "<Thief>", "scopes": ["self"]}).json()["token"]

    question = get_question(browser, verify_token(leaked).token_id)
    submit_form(browser, PATH, revoke=verify_token(leaked).token_id)

    assert re.search("were created with it, and end too:.*&lt;Thief&gt;", question, re.DOTALL)
    assert "logs you out" not in question
    assert api_request("GET", "/me", child).status_code == 401


def test_page_says_that_revoking_the_token_of_the_login_logs_out(ann: str, api_request: APIRequest) -> None:
    browser = log_in(ann)
    new = create(browser)

    question = get_question(browser, verify_token(ann).token_id)
    submit_form(browser, PATH, revoke=verify_token(ann).token_id)

    assert "You logged in with this token, so revoking it logs you out." in question
    assert "Backup" not in question
    assert (browser.get(PATH).status_code, api_request("GET", "/me", new).status_code) == (302, 200)


def test_login_with_a_rotated_token_survives_the_revocation_of_the_old_one(ann: str) -> None:
    browser = log_in(create(log_in(ann)))

    submit_form(browser, PATH, revoke=verify_token(ann).token_id)

    assert browser.get(PATH).status_code == 200


def test_ending_another_session_names_and_ends_its_tokens(ann: str, api_request: APIRequest) -> None:
    made_there = create(log_in(ann))
    session_id = verify_token(made_there).token.created_by
    here = log_in(ann)

    question = get_question(here, session_id)
    submit_form(here, PATH, revoke=session_id)

    assert "Backup" in question
    assert api_request("GET", "/me", made_there).status_code == 401
