"""The stored form of notifications, which other releases read and write too."""

import json
from dataclasses import replace

import pytest

from user_service.contrib.notifications import codec
from user_service.contrib.notifications.models import (
    Absences,
    Invitation,
    Link,
    Notice,
    NotificationKey,
    NotificationKind,
    OptIn,
)

KEY = NotificationKey.decode("a@b.org")
STORED = (
    b'{"uid":"u","start":60,"end":120,"title":"Choir","place":"Hall","series":["weekly","UTC",[60,10140]],'
    b'"is_canceled":false,"sequence":3,"at":17,"language":"de","text":"Text","link":"/event/e","day_in":"",'
    b'"refusals":2,"retry_at":99,"is_sent":false,"is_known":true,"known":[30,90,"Old",null,["weekly","UTC",[30]]],'
    b'"news":"New","is_coming":true}'
)


@pytest.mark.parametrize(
    ("field", "key"),
    [
        ("a@b.org", NotificationKey(NotificationKind.INVITATION, "a@b.org")),
        ("gAAAA-x=", NotificationKey(NotificationKind.OPT_IN, "gAAAA-x=")),
        ("a@b.org 3", NotificationKey(NotificationKind.ANSWER_COUNT, "a@b.org", "3")),
        ("a@b.org -Ben B", NotificationKey(NotificationKind.WITHDRAWAL, "a@b.org", "Ben B")),
        ("a@b.org --", NotificationKey(NotificationKind.WITHDRAWAL, "a@b.org", "-")),
        ("a@b.org -", NotificationKey(NotificationKind.ABSENCES, "a@b.org")),
        ("a@b.org !2030-01-07", NotificationKey(NotificationKind.LEFT_OUT, "a@b.org", "2030-01-07")),
        ("a@b.org +Ben", NotificationKey(NotificationKind.NEW_DATES, "a@b.org", "Ben")),
    ],
)
def test_key_round_trips_through_its_field_name(field: str, key: NotificationKey) -> None:
    assert NotificationKey.decode(field) == key
    assert key.encode() == field


def test_notification_round_trips_byte_for_byte() -> None:
    assert codec.encode(codec.decode(KEY, STORED)) == STORED


def test_series_expires_at_the_end_of_its_last_occurrence() -> None:
    assert codec.decode(KEY, STORED).expires_at == 10200 * 60


def test_decode_ignores_unknown_keys_and_fills_in_missing_ones() -> None:
    stored = b'{"uid":"u","start":60,"end":120,"title":"Choir","added_later":1}'

    assert codec.decode(KEY, stored) == Invitation(uid="u", start=60, end=120, title="Choir")


def test_previous_description_is_stored_beside_the_five_details_that_release_1_7_expects() -> None:
    notification = codec.decode(KEY, STORED)
    previous = replace(notification.previous_details, description="Floor 2")
    notification = replace(notification, description="Floor 3", previous_details=previous)

    assert codec.decode(KEY, codec.encode(notification)) == notification
    assert codec.encode(notification).startswith(STORED.removesuffix(b"}"))


def test_opt_in_is_stored_as_a_canceled_record_with_three_paragraphs() -> None:
    button = Link("Confirm", "https://example.org/")
    opt_in = OptIn(uid="e", title="Hi", expires_at=600, lines=("One", "Two"), button=button, footnote="Note")

    stored = json.loads(codec.encode(opt_in))

    assert (stored["start"], stored["end"], stored["is_canceled"]) == (0, 10, True)
    assert (stored["text"], stored["button"]) == ("One\nTwo\n\nhttps://example.org/\n\nNote", "Confirm")
    assert codec.decode(NotificationKey.decode("token"), codec.encode(opt_in)) == opt_in


@pytest.mark.parametrize("absences", [None, frozenset(), frozenset([("2030-03-04", "digest")])])
@pytest.mark.parametrize("lines", [(), ("One", "", "Line\u2028separator")])
def test_notice_round_trips(absences: Absences | None, lines: tuple[str, ...]) -> None:
    notice = Notice(uid="e", title="Choir", expires_at=600, lines=lines, absences=absences)

    assert codec.decode(NotificationKey.decode("a@b.org -"), codec.encode(notice)) == notice
