"""POST /events/changes: which of many events have changed."""

from typing import Any

import pytest

from user_service.contrib.events.fields import MAX_POLLED_EVENTS


def test_only_events_that_have_changed_are_returned(call: Any, make: Any, answer: Any) -> None:
    answered, deleted, quiet = make(), make(), make()

    def ask(known: dict[str, int]) -> dict[str, int | None]:
        found: dict[str, int | None] = call("POST", "/events/changes", {"events": known}).json()["events"]
        return found

    ids = [event.path.rpartition("/")[2] for event in (answered, deleted, quiet)]
    known = ask(dict.fromkeys(ids, 0))
    assert ask(known) == {}
    answer(answered, "Ben")
    call("DELETE", deleted.path, key=deleted.key)

    assert ask(known) == {ids[0]: known[ids[0]] + 1, ids[1]: None}


@pytest.mark.parametrize(
    "events", [[], {"a": 1}, {"a" * 16: "1"}, {f"{n:016}": 0 for n in range(MAX_POLLED_EVENTS + 1)}]
)
def test_invalid_lists_of_events_are_refused(call: Any, events: Any) -> None:
    assert call("POST", "/events/changes", {"events": events}).status_code == 400
