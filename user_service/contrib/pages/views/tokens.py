"""Manage the tokens and sessions of a logged-in user."""

from typing import Any

from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils.translation import gettext
from rest_framework.exceptions import PermissionDenied

from common.web.views import PageView
from user_service.access.models import Caller, Scope
from user_service.access.permissions import get_caller
from user_service.access.services.scopes import require_any_scope, validate_grant
from user_service.access.services.tokens import issue_token, revoke_own_token
from user_service.contrib.pages.forms.tokens import TokenCreateForm
from user_service.store import tokens as token_store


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
        context = {
            "form": form,
            "secret": secret,
            "current_session_id": caller.token_id,
            "sessions": [token for token in tokens if token.is_session],
            "tokens": [token for token in tokens if not token.is_session],
        }
        return self.render_to_response(context, status=form.status, headers={"Cache-Control": "no-store"})


def _require_token_owner(caller: Caller) -> str:
    """Return the caller's email. Raises PermissionDenied if the caller cannot have tokens."""
    if caller.email is None:
        raise PermissionDenied(gettext("You don’t need tokens here."))
    require_any_scope(caller, (Scope.SELF,), caller.email)
    return caller.email
