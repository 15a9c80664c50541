"""The audit log: who was denied, who acted on another user's data, and which tokens and commands changed what.

An entry identifies objects by ids that are neither credentials nor personal data. It never contains an email.
"""

import logging
from collections.abc import Iterable
from contextvars import ContextVar
from typing import NamedTuple

logger = logging.getLogger("audit")

UNKNOWN_ID = "-"


class AuditObject(NamedTuple):
    """An object in an audit entry, such as `user:Xq3kP0aZ`. An empty `id` means that it is not known."""

    kind: str
    id: str

    def __str__(self) -> str:
        return f"{self.kind}:{self.id or UNKNOWN_ID}"


# What the current request has acted on so far.
request_objects: ContextVar[tuple[AuditObject, ...]] = ContextVar("request_objects", default=())


def add_request_object(obj: AuditObject) -> None:
    """Record an object for the current request's audit entry, replacing any earlier object of the same kind."""
    others = (other for other in request_objects.get() if other.kind != obj.kind)
    request_objects.set((*others, obj))


def log_request(action: str, status: int, token_id: str, objects: Iterable[AuditObject]) -> None:
    _log("%(action)s %(outcome)d token %(token)s", {"action": action, "outcome": status, "token": token_id}, objects)


def log_command(name: str, outcome: str, objects: Iterable[AuditObject]) -> None:
    _log("%(action)s %(outcome)s", {"action": f"command {name}", "outcome": outcome}, objects)


def log_token_change(outcome: str, token_id: str, objects: Iterable[AuditObject]) -> None:
    """Log that the caller with `token_id` has created or revoked the token in `objects`."""
    fields: dict[str, object] = {"action": "token", "outcome": outcome, "token": token_id}
    _log("%(action)s %(outcome)s by token %(token)s", fields, objects)


def _log(message: str, fields: dict[str, object], objects: Iterable[AuditObject]) -> None:
    if names := " ".join(map(str, objects)):
        message += " object %(object)s"
        fields["object"] = names
    logger.info(message, fields)
