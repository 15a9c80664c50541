"""These tests run with ACCESS=token."""

from tests.support.access.fixtures import *
from tests.support.meetings.fixtures import *
