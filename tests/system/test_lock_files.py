"""The lock files of the images, written by `make lock`."""

import importlib.metadata
import re
import tomllib
from collections.abc import Iterable, Iterator

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from tests.support.system.servers import ROOT

SERVICES = ("user_service", "availability_service", "suggestion_service")


def pins(path: str) -> set[str]:
    """Return the pins of a lock file, each as `name==version`, some with an environment marker."""
    lines = (ROOT / path).read_text().splitlines()
    return {line.rstrip("\\ ") for line in lines if not line.startswith(" ")}


def group(name: str) -> Iterator[Requirement]:
    """Yield the requirements of a group in pyproject.toml."""
    for entry in tomllib.loads((ROOT / "pyproject.toml").read_text())["dependency-groups"][name]:
        if isinstance(entry, dict):
            yield from group(entry["include-group"])
        else:
            yield Requirement(entry)


def needed(requirements: Iterable[Requirement], seen: set[Requirement]) -> set[str]:
    """Return the names of these requirements and of all their dependencies."""
    for requirement in set(requirements) - seen:
        seen.add(requirement)
        for further in map(Requirement, importlib.metadata.requires(requirement.name) or []):
            marker = further.marker
            if not marker or any(marker.evaluate({"extra": extra}) for extra in ("", *requirement.extras)):
                needed([further], seen)
    return {canonicalize_name(requirement.name) for requirement in seen}


@pytest.mark.parametrize("service", SERVICES)
def test_images_install_all_dependencies_of_their_service(service: str) -> None:
    pinned = {pin.partition("==")[0] for pin in pins(f"{service}/requirements.lock")}

    assert needed(group(service.replace("_", "-")), set()) <= pinned


@pytest.mark.parametrize("service", SERVICES)
def test_images_install_the_tested_versions(service: str) -> None:
    pinned = pins(f"{service}/requirements.lock")

    assert "django" in {pin.partition("==")[0] for pin in pinned}
    # Environment markers may differ between the files.
    assert versions(pinned) <= versions(pins("run.lock"))


def test_every_imported_package_is_declared() -> None:
    """A package that only comes with another one can change or disappear with any upgrade."""
    dependencies = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]["dependencies"]
    declared = {canonicalize_name(Requirement(entry).name) for entry in dependencies}
    sources = [path.read_text() for folder in ("common", *SERVICES) for path in (ROOT / folder).rglob("*.py")]
    modules = {module for source in sources for module in re.findall(r"^(?:from|import) (\w+)", source, re.MULTILINE)}

    packages_by_module = importlib.metadata.packages_distributions()
    imported = {canonicalize_name(name) for module in modules for name in packages_by_module.get(module, [])}

    assert "django" in imported
    assert {name for name in imported - declared if not name.endswith("-stubs")} == set()


def versions(pinned: set[str]) -> set[str]:
    return {pin.partition(" ")[0] for pin in pinned}


@pytest.mark.parametrize("service", SERVICES)
def test_only_user_service_installs_clients_of_redis(service: str) -> None:
    names = {pin.partition("==")[0] for pin in pins(f"{service}/requirements.lock")}

    assert names & {"redis", "django-redis", "hiredis"} == (
        {"redis", "django-redis", "hiredis"} if service == "user_service" else set()
    )


@pytest.mark.parametrize("lock", ["run.lock", "test.lock", *(f"{service}/requirements.lock" for service in SERVICES)])
def test_lock_files_name_no_registry(lock: str) -> None:
    text = (ROOT / lock).read_text()

    assert "--hash=sha256:" in text
    assert "://" not in text
