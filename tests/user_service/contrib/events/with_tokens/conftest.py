"""These tests run with ACCESS=token."""

from tests.support.access.fixtures import *
