"""`tests/with-date` moves the clock. If it did not, the release check would run on the real day without notice."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.system.servers import ROOT, TIMEOUT_SECONDS

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(sys.platform != "linux" or not shutil.which("cc"), reason="it needs Linux and a C compiler"),
]

PROGRAM = """
import multiprocessing, sys, threading, time
from tests.support.system.servers import Redis

threading.Event().wait(0.01)
multiprocessing.Semaphore(0).acquire(timeout=0.01)
with Redis(sys.argv[1]) as redis:
    for seconds in (time.time(), redis.client().time()[0]):
        print(time.strftime("%F", time.gmtime(seconds)))
"""


def test_python_and_redis_run_on_that_day_and_timeouts_still_end(tmp_path: Path) -> None:
    command = ["tests/with-date", "2035-06-15", sys.executable, "-c", PROGRAM, tmp_path]

    output = subprocess.check_output(command, cwd=ROOT, text=True, timeout=TIMEOUT_SECONDS)

    assert output.split() == ["2035-06-15", "2035-06-15"]
