"""The processes and ports of a system, to check that none are left."""

import os
import re
import signal
import socket
from pathlib import Path

from tests.support.system.servers import HOST, System


def list_commands(system: System) -> list[str]:
    """Return the command lines of all running processes of the system.

    Their environment contains its DATA_DIR. Redis overwrites that, but its command line has its address.
    """
    variable = f"DATA_DIR={system.env['DATA_DIR']}"
    redis = f"{HOST}:{system.ports['REDIS_PORT']}"
    folders = [folder for folder in Path("/proc").iterdir() if folder.name.isdecimal()]
    return [
        " ".join(_words(folder / "cmdline"))
        for folder in folders
        if variable in _words(folder / "environ") or redis in " ".join(_words(folder / "cmdline")).split()
    ]


def open_ports(system: System) -> list[str]:
    """Return the variables of the ports on which something listens."""
    return [name for name, port in system.ports.items() if _listens(int(port))]


def _words(file: Path) -> list[str]:
    try:
        return file.read_text(errors="replace").rstrip("\0").split("\0")
    except OSError:  # the process has ended
        return []


def _listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex((HOST, port)) == 0


def kill_program(system: System, part: str) -> None:
    """Kill the main process of a supervised program, as the OOM killer would."""
    os.kill(int(re.findall(rf"{part} started \(pid=(\d+)\)", system.log)[-1]), signal.SIGKILL)
