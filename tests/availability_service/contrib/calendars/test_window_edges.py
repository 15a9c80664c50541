"""Appointments outside the window count if a buffer or a meeting reaches them."""

import pytest
from rest_framework.test import APIClient

from tests.support.scheduling.queries import busy_calendar, put_resource
from tests.support.scheduling.reference_model import minute
from tests.support.system.servers import Service
from tests.support.users.factories import StoreUser


def at(time: str) -> str:
    return f"2030-01-07T{time}:00Z"


@pytest.mark.parametrize(
    ("appointment", "params", "common"),
    [
        (("09:00", "09:50"), {"buffer": 15}, ("10:05", "12:00")),
        (("12:10", "14:00"), {"buffer": 15}, ("10:00", "11:55")),
        (("12:30", "14:00"), {"run_over": 60}, ("10:00", "12:30")),
        (("13:10", "14:00"), {"run_over": 60, "buffer": 15}, ("10:00", "12:55")),
    ],
)
def test_appointment_outside_the_window_shortens_the_common_time(
    client: APIClient,
    users: Service,
    store_user: StoreUser,
    appointment: tuple[str, str],
    params: dict[str, int],
    common: tuple[str, str],
) -> None:
    ann = store_user("ann", "monday 08-18")
    put_resource(users, ann, "calendars/work", busy_calendar(*map(at, appointment)))
    query = {"attendees": [ann], "start": at("10:00"), "end": at("12:00"), **params}

    [(start, end, _)] = client.post("/availability/segments", query, format="json").json()["segments"]

    assert [start, end] == [minute(at(time)) for time in common]
