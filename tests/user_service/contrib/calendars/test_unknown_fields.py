"""Calendar records of a later release keep their unknown fields."""

import json
from typing import Any

from rest_framework.test import APIClient

from tests.support.calendars.calendar_files import calendar, event
from tests.support.store.user_records import ANN, ANN_PATH, FUTURE_FIELDS, get_future_fields, store_future_fields
from tests.support.system.commands import call
from user_service.store import keys

WORK = f"{ANN_PATH}/calendars/work"
BUSY = {"kind": "busy", "intervals": [{"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}]}


def test_changing_a_calendar_keeps_unknown_fields(client: APIClient, ann: dict[str, Any]) -> None:
    redis = store_future_fields()
    client.generic("PUT", WORK, calendar(event()).decode(), "text/calendar")
    client.put(f"{ANN_PATH}/calendars/pushed", BUSY, format="json")
    for key in (keys.calendars(ANN), keys.sync_cache(ANN)):
        for name, text in redis.hgetall(key).items():
            redis.hset(key, name, json.dumps(json.loads(text) | {f"{key}'s": "s3cret"}))

    assert call("run_worker", "--once").code == 0
    assert client.post(f"{WORK}/refresh").status_code == 202
    client.put(f"{ANN_PATH}/calendars/pushed", BUSY | {"intervals": []}, format="json")

    assert get_future_fields(redis.get(keys.user(ANN))) == FUTURE_FIELDS

    for text in redis.hvals(keys.calendars(ANN)):
        assert (
            json.loads(text).items() >= {f"{key(ANN)}'s": "s3cret" for key in (keys.calendars, keys.sync_cache)}.items()
        )
    assert "s3cret" not in json.dumps(client.get(f"{ANN_PATH}/calendars").json())
