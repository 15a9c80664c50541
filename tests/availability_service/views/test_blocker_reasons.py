"""Why each blocker is not free, and which calendars may be out of date."""

import pytest

from tests.support.scheduling.queries import MONDAY, WEEK, SendQuery, put_resource
from tests.support.system.servers import Service
from tests.support.users.factories import StoreUser


@pytest.mark.parametrize("reason_code", ["week", "date"])
def test_blocker_has_a_reason(reason_code: str, users: Service, store_user: StoreUser, common: SendQuery) -> None:
    ann, bob = store_user("ann", "monday 09-12"), store_user("bob", "monday 09-12", "tuesday 09-12")
    if reason_code == "week":
        put_resource(users, bob, "availability", {"intervals": [{"day": "tuesday", "start": "09:00", "end": "12:00"}]})
    if reason_code == "date":
        put_resource(users, bob, f"overrides/{MONDAY}", {"intervals": []})

    result = common(ann, bob, **WEEK)

    assert (result["empty_reason"], result["blockers"]) == ("no_overlap", [bob])
    assert result["because"] == {bob: reason_code}
