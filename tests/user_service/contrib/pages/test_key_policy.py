"""Which keys a browser loses."""

from dataclasses import replace
from datetime import UTC, datetime

import pytest

from user_service.contrib.meetings import key_digests
from user_service.contrib.meetings.models import Event, Participant, Poll
from user_service.contrib.meetings.permissions import Credentials
from user_service.contrib.pages.key_policy import get_ended_key

NOW = datetime(2030, 1, 1, tzinfo=UTC)


@pytest.mark.parametrize(("key", "ended"), [("guest", "guest"), ("organizer", None)])
def test_key_that_an_answer_loses_ends_unless_it_is_the_organizers(key, ended):
    poll = Poll(timezone="UTC", start=36, end=48, weekdays=(0,))
    event = Event(id="id", created_at=NOW, key_digest=key_digests.of_key("organizer"), title="Lunch", origin=poll)
    old = Participant(name="Dora", key_digest=key_digests.of_key(key), answered_at=NOW)
    new = replace(old, key_digest=key_digests.generate_unmatched())

    assert get_ended_key(event, old, new, Credentials(key)) == ended
    assert get_ended_key(event, old, old, Credentials(key)) is None
