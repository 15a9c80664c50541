"""Why each blocker is not free, and which calendars may be out of date."""

from collections.abc import Callable
from typing import Any

import pytest
import requests

from tests.availability_service.test_common import WEEK
from tests.support.factories import StoreUser
from tests.support.servers import Service

Ask = Callable[..., Any]
MONDAY = "2026-11-23"


def put(users: Service, email: str, path: str, body: Any) -> None:
    answer = requests.put(f"{users.url}/users/{email}/{path}", json=body, timeout=30)
    assert answer.status_code in {200, 201}, answer.text


def meet(start: str, end: str) -> dict[str, Any]:
    """Return a calendar with one meeting."""
    return {"kind": "busy", "intervals": [{"start": start, "end": end}]}


@pytest.mark.parametrize("why", ["week", "date"])
def test_blocker_has_a_reason(why: str, users: Service, store_user: StoreUser, common: Ask) -> None:
    ann, bob = store_user("ann", "monday 09-12"), store_user("bob", "monday 09-12", "tuesday 09-12")
    if why == "week":
        put(users, bob, "availability", {"intervals": [{"day": "tuesday", "start": "09:00", "end": "12:00"}]})
    if why == "date":
        put(users, bob, f"overrides/{MONDAY}", {"intervals": []})

    answer = common(ann, bob, **WEEK)

    assert (answer["empty_reason"], answer["blockers"]) == ("no_overlap", [bob])
    assert answer["because"] == {bob: why}
