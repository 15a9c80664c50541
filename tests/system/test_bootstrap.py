"""`make run` and `make test` in a new checkout, on machines that differ from ours."""

import os
import shutil
import signal
import subprocess
import sys
import sysconfig
from contextlib import closing
from pathlib import Path

import pytest

from compose.launcher import conda_forge
from compose.launcher.bootstrap import SUPPORTED
from compose.launcher.redis_server import find_redis_server
from tests.support.system.servers import HOST, ROOT, Server, System, eventually

PYTHON = Path(sys.executable).resolve()
UV = Path(sys.executable).with_name("uv")
SITE_PACKAGES = Path(sysconfig.get_path("purelib"))
TOO_NEW = SUPPORTED + 1
PACKAGES = ("common", "compose", "user_service", "availability_service", "suggestion_service")
TOOLS = ("make", "sh", "dirname", "setpriv", "uname")
OFFLINE = {
    "https_proxy": f"http://{HOST}:1",
    "http_proxy": f"http://{HOST}:1",
    "PIP_NO_INDEX": "1",
    "PIP_FIND_LINKS": "",
}


class Machine:
    """A copy of the project whose lock files are empty, and a PATH without any Python or compiler."""

    def __init__(self, folder):
        self.checkout = folder / "my checkout"
        self.venv = self.checkout / ".venv"
        self.site_packages = self.venv / SITE_PACKAGES.relative_to(sys.prefix)
        self.bin = folder / "bin"
        self.bin.mkdir()
        for tool in filter(None, map(shutil.which, TOOLS)):
            self.add_program(Path(tool).name, tool)
        self.checkout.mkdir()
        for name in PACKAGES:
            shutil.copytree(ROOT / name, self.checkout / name, ignore=shutil.ignore_patterns("__pycache__", ".env"))
        self.copy("Makefile", "pyproject.toml")
        for name in ("run.lock", "test.lock"):
            (self.checkout / name).touch()

    def copy(self, *names):
        for name in names:
            shutil.copy(ROOT / name, self.checkout)

    def add_program(self, name, path):
        (self.bin / name).symlink_to(path)

    def create_venv(self, *files):
        """Create .venv as a developer would. It gets a pip that does nothing, because the real one takes seconds."""
        subprocess.run([PYTHON, "-m", "venv", "--without-pip", self.venv], check=True)
        self.add_package("pip")
        for name in files:
            (self.venv / name).touch()

    def add_package(self, name):
        (self.site_packages / f"{name}.py").touch()
        dist_info = self.site_packages / f"{name}-1.0.dist-info"
        dist_info.mkdir()
        (dist_info / "INSTALLER").touch()
        return dist_info

    def remove_venv_python(self):
        for link in self.venv.glob("bin/python*"):
            link.unlink()
            link.symlink_to(self.bin / "removed")

    def start_make(self, *arguments, **env):
        make = Server(["make", *arguments], {"PATH": str(self.bin)} | env)
        make.code = self.checkout
        return closing(make.start())

    def make(self, *arguments, succeeds=True, **env):
        """Return the lines that the recipes have printed."""
        with self.start_make(*arguments, **env) as make:
            assert (make.process.wait() == 0) == succeeds, make.log
            assert "Traceback" not in make.log
            return [line for line in make.log.splitlines() if not line.startswith("make")]

    def evaluate(self, expression):
        command = [self.venv / "bin" / "python", "-c", f"import os, pip, ssl, sys; print({expression})"]
        return subprocess.check_output(command, text=True).strip()

    def get_venv_python(self):
        return Path(self.evaluate("sys.executable")).resolve()


@pytest.fixture
def machine(tmp_path):
    return Machine(tmp_path)


def get_python(minor):
    return conda_forge.get_or_install("python3", f"python 3.{minor}.*")


def customize_python(folder, code):
    """Return the variables with which every Python runs this code at its start."""
    (folder / "sitecustomize.py").write_text(f"import sys; {code}")
    return {"PYTHONPATH": str(folder)}


@pytest.mark.extended
def test_supported_python_on_the_path_is_used_if_python3_is_too_new(machine):
    machine.add_program("python3", get_python(TOO_NEW))
    machine.add_program(f"python3.{sys.version_info.minor}", PYTHON)

    machine.make(".venv/run", **OFFLINE)

    assert machine.get_venv_python() == PYTHON


@pytest.mark.extended
@pytest.mark.parametrize("minor", [9, 10, TOO_NEW])
def test_python_is_downloaded_into_the_checkout_if_none_is_supported(machine, minor):
    machine.add_program("python3", get_python(minor))

    output = machine.make(".venv/run")

    assert f"Found no Python 3.{SUPPORTED}. Downloading it" in output[0]
    assert machine.get_venv_python().is_relative_to(machine.venv)
    assert machine.evaluate("os.path.exists(ssl.get_default_verify_paths().openssl_cafile)") == "True"
    assert machine.make(".venv/run", **OFFLINE) == []


@pytest.mark.extended
def test_python_that_an_earlier_release_has_downloaded_is_replaced(machine):
    prefix = machine.venv / "conda-forge" / "python"
    machine.venv.mkdir()
    conda_forge.install("python=3.13", prefix, sys.executable)
    subprocess.run([prefix / "bin" / "python3", "-m", "venv", "--without-pip", machine.venv], check=True)
    (machine.venv / "created-by-make").touch()

    machine.make(".venv/run")

    assert machine.evaluate("sys.version_info.minor") == str(SUPPORTED)


@pytest.mark.extended
def test_failed_and_interrupted_downloads_do_not_break_two_commands_at_once(machine):
    machine.add_program("python3", get_python(TOO_NEW))
    output = machine.make("run", succeeds=False, **OFFLINE)
    assert "check your network, or install Python 3." in output[-1]

    with machine.start_make("run") as make:
        eventually(lambda: any(machine.venv.glob("conda-forge/python*/lib")), "a part of the download", seconds=300)
        assert make.stop(signal.SIGINT) != 0
        assert "Traceback" not in make.log

    with machine.start_make(".venv/run") as first:
        machine.make(".venv/test")
        assert first.wait() == 0, first.log
    assert machine.get_venv_python().is_relative_to(machine.venv)


@pytest.mark.extended
def test_named_python_replaces_venv_only_if_it_is_supported(machine):
    machine.add_program("python3", PYTHON)
    machine.make(".venv/run")

    [warning] = machine.make(".venv/run", f"PYTHON={get_python(TOO_NEW)}")
    assert f"must name Python 3.{SUPPORTED}" in warning
    assert machine.get_venv_python() == PYTHON

    machine.make(".venv/run", f"PYTHON={get_python(SUPPORTED)}")
    machine.make(".venv/test")
    assert machine.get_venv_python() == Path(get_python(SUPPORTED)).resolve()


@pytest.mark.long
def test_venv_whose_python_was_removed_is_made_again(machine):
    machine.add_program("python3", PYTHON)
    machine.make(".venv/test")
    data = machine.checkout / ".data" / "calendar-key"
    data.parent.mkdir()
    data.write_text("key")
    machine.remove_venv_python()

    machine.make(".venv/run")

    assert machine.get_venv_python() == PYTHON
    assert data.read_text() == "key"
    assert "packages of test.lock" in machine.make(".venv/test")[0]


@pytest.mark.long
def test_failed_installation_names_the_remedy_and_keeps_what_worked(machine):
    machine.add_program("python3", PYTHON)
    machine.make(".venv/run")
    machine.copy("test.lock")

    assert "check your network" in machine.make("test", succeeds=False, **OFFLINE)[-1]
    assert machine.make(".venv/run", **OFFLINE) == []


@pytest.mark.extended
def test_clone_with_autocrlf_runs_after_an_interrupted_installation(machine, tmp_path):
    machine.add_program("python3", PYTHON)
    machine.add_program("redis-server", find_redis_server(tmp_path))
    machine.copy("run.lock", *(file.name for file in ROOT.glob(".gitattributes")))
    (machine.checkout / "meeting.ics").write_bytes(b"BEGIN:VCALENDAR\r\n")
    clone = tmp_path / "clone"
    for command in (["init"], ["add", "."], ["checkout-index", "--all", f"--prefix={clone}/"]):
        subprocess.run(["git", "-c", "core.autocrlf=true", *command], cwd=machine.checkout, check=True)
    machine.checkout = clone

    with machine.start_make(".venv/run") as make:
        eventually(lambda: any(clone.glob(".venv/lib/*/site-packages/django-[0-9]*/METADATA")), "Django", seconds=300)
        make.stop(signal.SIGINT)
    machine.make(".venv/run")

    system = System(PATH=str(machine.bin), WEB_CONCURRENCY="1")
    system.code = clone
    with system:
        assert (clone / ".venv" / "bin" / "django-admin").exists()
        assert (clone / "meeting.ics").read_bytes() == b"BEGIN:VCALENDAR\r\n"


@pytest.mark.long
def test_tests_download_nothing_if_redis_is_installed(tmp_path):
    """It imports every module that `make test` does. Programs would be downloaded to `sys.prefix`."""
    (tmp_path / "redis-server").symlink_to(find_redis_server(tmp_path))
    env = os.environ | OFFLINE | {"PATH": f"{tmp_path}:{os.environ['PATH']}"}
    env |= customize_python(tmp_path, f"import sysconfig; sysconfig.get_paths(); sys.prefix = {str(tmp_path)!r}")
    env["PYTEST_ADDOPTS"] = "-k test_core_flow -p no:cacheprovider"

    result = subprocess.run(
        ["make", "--assume-old=.venv/test", "test", "WORKERS=1"],
        cwd=ROOT,
        env=env,
        capture_output=True,
        text=True,
        check=False,
    )

    assert result.returncode == 0, result.stdout + result.stderr
    assert "make test-gate" in result.stdout.splitlines()[-1]
    assert not (tmp_path / "conda-forge").exists()


def test_python_without_venv_names_the_package(machine, tmp_path):
    """Debian ships the module ensurepip separately."""
    machine.add_program("python3", PYTHON)

    [error] = machine.make("run", succeeds=False, **customize_python(tmp_path, "sys.modules['ensurepip'] = None"))

    assert error.endswith(f"install python3.{sys.version_info.minor}-venv.")


def test_named_python_that_is_missing_is_not_replaced(machine):
    machine.add_program("python3", PYTHON)

    [error] = machine.make("run", "PYTHON=nope", succeeds=False)

    assert error.startswith("PYTHON must name Python 3.")
    assert not machine.venv.exists()


def test_machine_without_any_python(machine):
    assert machine.make("run", succeeds=False) == ["python3 was not found: install it, or set PYTHON."]


def test_folder_that_venv_links_to_is_not_emptied(machine):
    machine.add_program("python3", PYTHON)
    machine.venv.symlink_to(machine.bin)

    [error] = machine.make("run", succeeds=False)

    assert "may hold your own work" in error
    assert (machine.bin / "make").exists()


def test_packages_of_the_system_do_not_hide_those_of_the_checkout(tmp_path):
    """Debian's docker-compose installs a package `compose`. It would win over a folder without `__init__.py`."""
    packages = (*PACKAGES, "tests")
    for package in packages:
        (tmp_path / package).mkdir()
        (tmp_path / package / "__init__.py").write_text("raise ImportError(__file__)")

    code = f"import compose.launcher.bootstrap, {', '.join(packages)}"
    subprocess.run([PYTHON, "-c", code], cwd=ROOT, env=os.environ | {"PYTHONPATH": str(tmp_path)}, check=True)


def test_newer_lock_file_is_installed(machine):
    machine.create_venv()
    machine.make(".venv/run")
    assert machine.make(".venv/run") == []

    earlier = (machine.checkout / "run.lock").stat().st_mtime - 10
    os.utime(machine.venv / "run", (earlier, earlier))

    assert "packages of run.lock" in "".join(machine.make(".venv/run"))
    assert machine.make(".venv/run") == []


def test_removed_package_is_installed_again(machine):
    """`uv sync` removes the packages of the tests."""
    machine.create_venv()
    dist_info = machine.add_package("Pytest_Django")
    (machine.checkout / "test.lock").write_text("colorama==1.0 ; os_name == 'nt' \\\npytest-django==1.0 \\\n")
    machine.make(".venv/test")
    assert machine.make(".venv/test") == []

    shutil.rmtree(dist_info)

    assert "packages of test.lock" in "".join(machine.make(".venv/test"))


def test_unsupported_python_is_only_a_warning_if_venv_works(machine):
    machine.create_venv("run")

    [warning] = machine.make(".venv/run", "PYTHON=nope")

    assert warning.startswith("Ignoring PYTHON")


@pytest.mark.extended
def test_venv_of_uv_is_used_and_keeps_its_content(machine):
    subprocess.run([UV, "venv", "--quiet", "--python", PYTHON, machine.venv], check=True)
    machine.add_package("mine")

    machine.make(".venv/run", **OFFLINE)
    [warning] = machine.make(".venv/run", f"PYTHON={get_python(SUPPORTED)}")

    assert warning.startswith("Ignoring PYTHON")
    assert machine.evaluate("__import__('mine').__name__") == "mine"


def assert_broken_venv_is_kept(machine):
    machine.add_program("python3", PYTHON)
    machine.remove_venv_python()
    files = set(machine.venv.rglob("*"))

    [error] = machine.make(".venv/run", succeeds=False)

    assert "may hold your own work" in error
    assert set(machine.venv.rglob("*")) == files


def test_venv_into_which_make_has_only_installed_is_not_replaced(machine):
    machine.create_venv()
    machine.make(".venv/run")

    assert_broken_venv_is_kept(machine)


@pytest.mark.extended
def test_venv_whose_creation_was_killed_is_replaced(machine):
    machine.add_program("python3", PYTHON)
    with machine.start_make(".venv/run") as make:
        eventually((machine.venv / "bin" / "python").exists, "a part of .venv")
        make.stop(signal.SIGKILL)

    machine.make(".venv/run")

    assert (machine.venv / "bin" / "activate").exists()


@pytest.mark.extended
def test_venv_is_not_replaced_until_its_system_has_stopped(machine, tmp_path):
    machine.add_program("python3", PYTHON)
    machine.add_program("redis-server", find_redis_server(tmp_path))
    machine.make(".venv/run")
    (machine.site_packages / "tests.pth").write_text(str(SITE_PACKAGES))
    system = System(PATH=str(machine.bin), DATA_DIR=str(tmp_path / "data"), WEB_CONCURRENCY="1")
    system.code = machine.checkout

    with system:
        machine.remove_venv_python()
        [error] = machine.make(".venv/test", succeeds=False)
        assert "stop W2Meet" in error
        assert (machine.site_packages / "tests.pth").exists()

    assert machine.make(".venv/test")[0].startswith("Replacing .venv")


@pytest.mark.extended
def test_normal_python_is_preferred_to_a_free_threaded_one(machine):
    machine.add_program("python3", conda_forge.get_or_install("python3", f"python-freethreading 3.{SUPPORTED}.*"))
    machine.add_program(f"python3.{sys.version_info.minor}", PYTHON)

    machine.make(".venv/run", **OFFLINE)

    assert machine.get_venv_python() == PYTHON
