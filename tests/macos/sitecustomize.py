"""Emulate the limitations of macOS. Python runs this at startup if this directory is on PYTHONPATH."""

import _socket
import os
import resource
import sys
import sysconfig
from types import SimpleNamespace

STARTED = os.getpid()

sysconfig.get_config_vars()  # looks for a file with the name of the platform, and remembers its content
sys.platform = "darwin"
del _socket.TCP_USER_TIMEOUT


def find_proxies():
    """Crash in a forked process, which the documentation of urllib.request warns of."""
    if os.getpid() != STARTED:
        os.abort()
    return {}


def hide_shared_memory(event, arguments):
    if event in {"open", "os.mkdir"} and str(arguments[0]).startswith("/dev/shm"):
        raise FileNotFoundError(arguments[0])


def setrlimit(which, limits, real=resource.setrlimit):
    if which == resource.RLIMIT_AS:
        raise ValueError("current limit exceeds maximum limit")
    real(which, limits)


def killpg(group, number, real=os.killpg):
    """Fail as if all processes of the group had just ended."""
    real(group, number)
    raise PermissionError


sys.modules["_scproxy"] = SimpleNamespace(_get_proxies=find_proxies, _get_proxy_settings=find_proxies)
sys.addaudithook(hide_shared_memory)
resource.setrlimit, os.killpg = setrlimit, killpg
