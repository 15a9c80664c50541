"""Fixtures for tests with real programs."""

import os
import shutil
from collections.abc import Callable

import pytest


@pytest.fixture(scope="package")
def program() -> Callable[[str], str]:
    """A function that returns the path of a program, and skips the test without it."""

    def find(name: str) -> str:
        path = shutil.which(name, path=f"{os.environ['PATH']}:/usr/sbin")
        return path or pytest.skip(f"{name} is not installed")

    return find
