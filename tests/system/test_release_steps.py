"""No step of common/manual/contributing/releases.md has been forgotten."""

import re

import pytest
import yaml

from common import __version__
from tests.compat import stores
from tests.support.system.releases import PREVIOUS_RELEASE, list_earlier_releases
from tests.support.system.servers import ROOT

pytestmark = pytest.mark.quick


def read(path):
    return (ROOT / path).read_text()


def list_releases():
    """Return the version and the commit of each release, starting with this version."""
    # The date follows once the release check has passed.
    versions = re.findall(r"^## (.+)\n\n(?:\d{4}-\d\d-\d\d|Not released yet)", read("CHANGELOG.md"), re.MULTILINE)
    assert versions == [__version__], "Only this version has a section. See steps 4 and 6."
    return [(__version__, ""), *list_earlier_releases()]


def test_previous_release_has_its_commit_and_its_store():
    _, (_, commit), *_ = list_releases()

    assert commit == PREVIOUS_RELEASE, "Both must be PREVIOUS. Steps 2, 4 and 6 belong together."
    assert PREVIOUS_RELEASE in stores.NAMES, "See step 1."


def test_images_and_manual_name_this_version():
    images = yaml.safe_load(read("compose/kubernetes/example/kustomization.yaml"))["images"]

    assert {image["newTag"] for image in images if image["name"] != "redis"} == {__version__}, "See step 5."
    page = read("common/manual/operating/kubernetes.md")
    assert re.findall(r":(\S+) --push", page) == [__version__] * 2, "See step 5."


def test_upgrade_guide_leads_from_the_previous_release_and_back():
    (new, _), (previous, commit), (older, _), *_ = list_releases()
    guide = read("common/manual/operating/upgrading.md")
    phrases = [
        f"| from {previous} to {new} |",
        f"| from {older} or older to {new} |",
        f"| from {new} back to {previous} |",
        f"git reset --keep {commit} ",
        f'back to `"{previous}"`',
    ]

    assert [phrase for phrase in phrases if phrase not in guide] == [], "See step 5."
