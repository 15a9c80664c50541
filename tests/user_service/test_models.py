"""The stored records of users, and their ETags."""

import json
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from functools import partial

import pytest
from hypothesis import given
from hypothesis import strategies as st

from common.domain import week
from common.domain.timezones import get_timezone_names
from tests.support.scheduling.reference_model import weeks
from user_service import etags, models
from user_service.models import Sharing, SharingRule, User

NOON = datetime(2026, 11, 23, 12, tzinfo=UTC)
MICROSECOND = timedelta(microseconds=1)
ANN = User(
    email="ann@example.org",
    name="Ann",
    timezone="Europe/Berlin",
    week=5,
    created_at=NOON + MICROSECOND,
    updated_at=NOON + 2 * MICROSECOND,
)

texts = st.text(st.characters(exclude_categories=["Cs"]), max_size=200)
datetimes = st.datetimes(datetime(1970, 1, 1), datetime(2100, 12, 31), timezones=st.just(UTC))  # noqa: DTZ001
users = st.builds(
    User,
    email=texts,
    name=texts,
    timezone=st.sampled_from(sorted(get_timezone_names())),
    week=weeks(),
    has_week=st.booleans(),
    created_at=datetimes,
    updated_at=datetimes,
    id=texts,
    sharing=st.none()
    | st.builds(Sharing, st.sampled_from([rule.value for rule in SharingRule]), st.lists(texts, max_size=5).map(tuple)),
)


def test_decoded_record_equals_the_user() -> None:
    assert models.decode_user("ann@example.org", ANN.encode()) == ANN


@given(users)
def test_any_decoded_record_equals_the_user(user: User) -> None:
    record = user.encode()

    assert models.decode_user(user.email, record) == user
    stored = models.parse_user_record(record)
    assert (stored["timezone"], stored["week"]) == (user.timezone, week.to_hex(user.week))
    assert (stored["has_week"], stored["sharing"], stored["overrides"]) == (user.has_week, user.sharing, {})


def test_records_do_not_contain_the_email() -> None:
    assert b"ann@" not in ANN.encode()


def test_missing_fields_get_defaults_and_unknown_fields_are_kept() -> None:
    stored = json.loads(ANN.encode())
    del stored["timezone"]

    later = models.decode_user(ANN.email, json.dumps(stored | {"later": 1}).encode())
    assert later == replace(ANN, timezone="UTC", unknown_fields={"later": 1})


@pytest.mark.parametrize("record", [b"", b"2", b"2" + ANN.encode()[1:], b"[]"])
def test_unknown_record_formats_are_rejected(record: bytes) -> None:
    for read in (models.parse_user_record, partial(models.decode_user, ANN.email)):
        with pytest.raises(ValueError, match="which this version does not know"):
            read(record)


CHANGES = [
    {"name": "Ann B."},
    {"timezone": "UTC"},
    {"week": 6},
    {"created_at": ANN.created_at + MICROSECOND},
    {"updated_at": ANN.updated_at + MICROSECOND},
]


@pytest.mark.parametrize("change", CHANGES, ids=lambda change: next(iter(change)))
def test_every_change_changes_the_etag_of_the_user(change: dict[str, object]) -> None:
    assert etags.user_etag(replace(ANN, **change)) != etags.user_etag(ANN)  # type: ignore[arg-type]


@pytest.mark.parametrize("change", CHANGES, ids=lambda change: next(iter(change)))
def test_only_week_and_time_zone_change_the_etag_of_the_week(change: dict[str, object]) -> None:
    changed = etags.availability_etag(replace(ANN, **change)) != etags.availability_etag(ANN)  # type: ignore[arg-type]

    assert changed == bool({"week", "timezone"} & change.keys())


@given(users)
def test_etags_are_strong(user: User) -> None:
    for version in (etags.user_etag(user), etags.availability_etag(user)):
        assert version[0] == version[-1] == '"'
        assert version[1:-1].isalnum()
