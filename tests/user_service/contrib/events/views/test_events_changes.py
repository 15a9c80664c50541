"""POST /events/changes: which of many events have changed."""

from typing import Any

import pytest

from user_service.contrib.meetings.fields import MAX_REVISIONS_PER_REQUEST


def test_only_events_that_have_changed_are_returned(api_request: Any, create_event: Any, answer: Any) -> None:
    updated, deleted, unchanged = create_event(), create_event(), create_event()

    def poll(revisions: dict[str, int]) -> dict[str, int | None]:
        changed: dict[str, int | None] = api_request("POST", "/events/changes", {"events": revisions}).json()["events"]
        return changed

    ids = [event.path.rpartition("/")[2] for event in (updated, deleted, unchanged)]
    revisions = poll(dict.fromkeys(ids, 0))
    assert poll(revisions) == {}
    answer(updated, "Ben")
    api_request("DELETE", deleted.path, key=deleted.key)

    assert poll(revisions) == {ids[0]: revisions[ids[0]] + 1, ids[1]: None}


@pytest.mark.parametrize(
    "events", [[], {"a": 1}, {"a" * 16: "1"}, {f"{n:016}": 0 for n in range(MAX_REVISIONS_PER_REQUEST + 1)}]
)
def test_invalid_revisions_are_rejected(api_request: Any, events: Any) -> None:
    assert api_request("POST", "/events/changes", {"events": events}).status_code == 400
