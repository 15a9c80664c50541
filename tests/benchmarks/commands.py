"""What starting a command costs: `python -m tests.benchmarks.commands`.

Each figure is the CPU time of a whole process, beside that of a Python that only imports the main libraries.
"""

import os
import resource
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence

from tests.benchmarks.processes import start_services
from tests.support.system.servers import ROOT
from tests.support.users.factories import ALWAYS, create_user

ROUNDS = 5
LIBRARIES = ("-c", "import django.core.management, rest_framework.serializers, redis, requests")
COMMANDS = (
    "--help",
    "user-service list_users",
    "user-service show_user ann@example.org",
    "user-service list_conflicts",
    "suggestion-service suggest ann@example.org bob@example.org",
)


def measure_python(arguments: Sequence[str], env: Mapping[str, str]) -> float:
    """Run Python, and return its CPU seconds."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run([sys.executable, *arguments], cwd=ROOT, env=env, check=True, stdout=subprocess.DEVNULL)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def measure() -> Iterator[str]:
    """Yield a line for each command."""
    with tempfile.TemporaryDirectory() as folder, start_services(WEB_CONCURRENCY="1") as services:
        for name in ("ann", "bob"):
            create_user(services[0].url, name, *ALWAYS)
        env = os.environ | services[-1].env | {"DATA_DIR": folder}
        env.pop("PYTHONDONTWRITEBYTECODE", None)  # an installation has compiled its modules
        runs = [LIBRARIES, *(("-m", "compose.launcher.cli", *command.split()) for command in COMMANDS)]
        rounds = [[measure_python(arguments, env) for arguments in runs] for _ in range(ROUNDS)]
    libraries, *medians = map(statistics.median, zip(*rounds, strict=True))
    yield f"importing Django, REST framework, redis and requests: {libraries * 1000:.0f} ms of CPU"
    for command, seconds in zip(COMMANDS, medians, strict=True):
        yield f"w2meet {command}: {seconds * 1000:.0f} ms of CPU, {seconds / libraries:.2f} times those imports"


if __name__ == "__main__":
    for line in measure():
        sys.stdout.write(f"{line}\n")
