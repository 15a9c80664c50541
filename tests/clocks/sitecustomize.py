"""Shift the clock of a process. Python runs this at startup if this directory is on PYTHONPATH."""

import os
from datetime import UTC, datetime, timedelta

import time_machine

time_machine.travel(datetime.now(UTC) + timedelta(hours=float(os.environ["CLOCK_AHEAD_HOURS"]))).start()
