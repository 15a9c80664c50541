"""users.upsert_many during concurrent changes."""

from dataclasses import replace
from datetime import UTC, datetime
from typing import Any

import pytest

from user_service.models import User
from user_service.store import users

LONG_AGO = datetime(1970, 1, 1, tzinfo=UTC)
BOB = User(email="bob@example.org", name="Bob", created_at=LONG_AGO, updated_at=LONG_AGO)


@pytest.mark.usefixtures("ann")
def test_concurrent_changes_are_kept() -> None:
    def edit(user: User | None) -> User:
        assert user
        if user.name == "Ann":
            users.transform(user.email, lambda current: replace(current, name="Anna"))
        return replace(user, timezone="Asia/Tokyo")

    result = users.upsert_many({"ann@example.org": edit, BOB.email: lambda _: BOB})

    assert result == {"ann@example.org": "updated", BOB.email: "created"}
    ann = users.get("ann@example.org")
    assert (ann.name, ann.timezone) == ("Anna", "Asia/Tokyo")


@pytest.mark.usefixtures("ann")
def test_last_attempt_can_succeed() -> None:
    conflicting_names = [f"Ann {number}" for number in range(users.MAX_ATTEMPTS - 1)]

    def edit(user: User | None) -> User:
        assert user
        if conflicting_names:
            users.transform(user.email, lambda current: replace(current, name=conflicting_names.pop()))
        return replace(user, timezone="Asia/Tokyo")

    assert users.upsert_many({"ann@example.org": edit}) == {"ann@example.org": "updated"}


def test_users_created_during_the_call_are_updated() -> None:
    seen: list[User | None] = []
    created: list[User] = []

    def edit(user: User | None) -> User:
        if not seen:
            created.append(users.create(email=BOB.email, name="Bob"))
        seen.append(user)
        return replace(user or BOB, name="Rob")

    assert users.upsert_many({BOB.email: edit}) == {BOB.email: "updated"}
    assert seen == [None, *created]
    assert users.get(BOB.email).name == "Rob"


def test_users_deleted_during_the_call_are_created_again(ann: dict[str, Any]) -> None:
    def edit(user: User | None) -> User:
        if user:
            users.delete(user.email, lambda _: None)
        return replace(user or BOB, email=ann["email"], name="Again")

    assert users.upsert_many({ann["email"]: edit}) == {ann["email"]: "created"}
    assert [user.name for user in users.get_page("", 10)] == ["Again"]
