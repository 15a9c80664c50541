"""Manage the tokens and sessions of a logged-in user."""

from typing import Any, NamedTuple

from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils.translation import gettext
from rest_framework.exceptions import PermissionDenied

from common.web.views import PageView
from user_service.access.models import Caller, Scope
from user_service.access.permissions import get_caller
from user_service.access.services.scopes import require_any_scope, validate_grant
from user_service.access.services.tokens import issue_token, revoke_own_token, select_descendants
from user_service.contrib.pages.forms.tokens import TokenCreateForm
from user_service.models import Token
from user_service.store import tokens as token_store


class TokenRow(NamedTuple):
    """A token or a session, and what else ends with it. `is_own` marks the visitor's session, and its token."""

    token: Token
    is_own: bool
    ending_tokens: list[Token]
    ends_other_sessions: bool


class TokensPageView(PageView):
    """List, create and revoke the caller's tokens and sessions. The secret of a new token is shown once."""

    template_name = "user_service/tokens.html"

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        return self._render(TokenCreateForm(get_caller(request)))

    def post(self, request: HttpRequest) -> HttpResponse:
        caller = get_caller(request)
        email = _require_token_owner(caller)
        if token_id := request.POST.get("revoke"):
            revoke_own_token(caller, token_id)
            return HttpResponseRedirect(request.path)

        form = TokenCreateForm(caller, request.POST)
        if form.is_valid():
            validate_grant(caller, form.cleaned_data["scopes"])
        issued = form.save(lambda: issue_token(email, creator=caller, **form.cleaned_data))
        if issued is None:
            return self._render(form)
        return self._render(TokenCreateForm(caller), secret=issued.secret)

    def _render(self, form: TokenCreateForm, secret: str = "") -> HttpResponse:
        caller = get_caller(self.request)
        tokens = token_store.get_all(_require_token_owner(caller))
        tokens = sorted(tokens, key=lambda token: token.id != caller.token_id)  # the current session first
        rows = [_build_row(token, tokens, caller) for token in tokens]
        context = {
            "form": form,
            "secret": secret,
            "sessions": [row for row in rows if row.token.is_session],
            "tokens": [row for row in rows if not row.token.is_session],
        }
        return self.render_to_response(context, status=form.status, headers={"Cache-Control": "no-store"})


def _build_row(token: Token, tokens: list[Token], caller: Caller) -> TokenRow:
    login_token_id = caller.token.created_by if caller.token and caller.token.parent else None
    descendants = select_descendants(tokens, token.id, caller)
    return TokenRow(
        token=token,
        is_own=token.id in (caller.token_id, login_token_id),
        ending_tokens=[other for other in descendants if not other.is_session],
        ends_other_sessions=any(other.is_session for other in descendants),
    )


def _require_token_owner(caller: Caller) -> str:
    """Return the caller's email. Raises PermissionDenied if the caller cannot have tokens."""
    if caller.email is None:
        raise PermissionDenied(gettext("You don’t need tokens here."))
    require_any_scope(caller, (Scope.SELF,), caller.email)
    return caller.email
