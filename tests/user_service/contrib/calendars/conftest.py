"""Fixtures for the tests of the calendars app."""

from collections.abc import Iterator
from ipaddress import ip_network

import pytest
from cryptography.fernet import Fernet
from django.test import override_settings


@pytest.fixture
def calendar_keys() -> Iterator[None]:
    """Set an encryption key, and allow feeds on this machine."""
    with override_settings(
        CALENDAR_KEYS=[Fernet.generate_key().decode()], CALENDAR_PRIVATE_NETWORKS=[ip_network("127.0.0.0/8")]
    ):
        yield
