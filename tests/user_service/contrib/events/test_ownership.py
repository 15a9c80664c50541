"""Who owns a response after hours are saved, as a table."""

from dataclasses import replace
from datetime import UTC, datetime
from types import SimpleNamespace

import pytest

from user_service.contrib.events.models import Owner, Participant
from user_service.contrib.events.models.ownership import HoursEdit, decide_owner

DORA = SimpleNamespace(id="1", email="dora@example.org", name="Dora")
BOB = SimpleNamespace(id="2", email="bob@example.org", name="Bob")
HERS = Owner(DORA.id, DORA.email)
PRESUMED = HERS._replace(is_presumed=True)

GUEST = Participant(name="Dora", key_digest="", responded_at=datetime(2030, 1, 1, tzinfo=UTC))
WEEK = replace(GUEST, email=DORA.email, user_id=DORA.id)
MARKED, OWNED = GUEST.with_owner(PRESUMED), GUEST.with_owner(HERS)

LAPTOP = {"login": DORA, "is_marked": True, "has_key": True}
PHONE = {"login": DORA, "is_marked": True}
AS_ORGANIZER = PHONE | {"is_organizers_own": True}
LOGGED_OUT = LAPTOP | {"login": None}
ORGANIZER_BOB = PHONE | {"login": BOB}

CASES = {
    "her name": (GUEST, "Dora", LAPTOP, PRESUMED),
    "her name in capitals": (GUEST, "DORA", LAPTOP, PRESUMED),
    "her name in her own poll": (GUEST, "Dora", AS_ORGANIZER, PRESUMED),
    "another name": (GUEST, "Eve", LAPTOP, None),
    "her name without the login": (GUEST, "Dora", LOGGED_OUT, None),
    "intervals": (GUEST, "Dora", LAPTOP | {"is_marked": False}, None),
    "she edits a namesake in her poll": (GUEST, "Dora", PHONE, None),
    "an edit after the logout": (MARKED, "Dora", LOGGED_OUT, PRESUMED),
    "an edit on her phone": (MARKED, "Dora", PHONE, PRESUMED),
    "her account has a new name": (replace(MARKED, name="Dee"), "Dee", LAPTOP, PRESUMED),
    "a guest renames it": (MARKED, "Eve", LAPTOP, None),
    "a guest renames it after the logout": (MARKED, "Eve", LOGGED_OUT, None),
    "a guest renames it in her own poll": (MARKED, "Eve", AS_ORGANIZER, None),
    "the next user renames it": (MARKED, "Bob", LAPTOP | {"login": BOB}, Owner(BOB.id, BOB.email, is_presumed=True)),
    "a rename does not lock out her phone": (MARKED, "Dee", PHONE, PRESUMED),
    "the organizer renames it": (MARKED, "Dee", ORGANIZER_BOB, PRESUMED),
    "her week, under her name": (WEEK, "Dora", LAPTOP, PRESUMED),
    "her week, after the logout": (WEEK, "Dora", LOGGED_OUT, PRESUMED),
    "her week, under another name": (WEEK, "Eve", LAPTOP, None),
    "her week, without the key": (WEEK, "Dee", PHONE, HERS),
    "her week, in her own poll": (WEEK, "Dee", AS_ORGANIZER, HERS),
    "her week, by the organizer": (WEEK, "Dora", ORGANIZER_BOB, HERS),
    "her week, after her own hours": (WEEK.with_owner(HERS), "Dee", LAPTOP, HERS),
    "a certain owner outlasts a rename": (OWNED, "Dee", LAPTOP, HERS),
    "a certain owner outlasts the next user": (OWNED, "Bob", LAPTOP | {"login": BOB}, HERS),
    "an owner of 1.19 gets her email": (replace(OWNED, owner_email=""), "Dee", PHONE, HERS),
}


@pytest.mark.parametrize(("participant", "name", "sender", "owner"), CASES.values(), ids=CASES)
def test_owner_follows_from_the_response_its_name_and_the_sender(participant, name, sender, owner):
    assert decide_owner(participant, HoursEdit(name=name, week_user_name=DORA.name, **sender)) == owner
