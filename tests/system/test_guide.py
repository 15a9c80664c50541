"""The first recipe of the contributor's guide works when its code is pasted into a copy of the project."""

import re
import shutil
from pathlib import Path
from textwrap import dedent

import pytest
import requests

from tests.support.system.servers import ROOT, Redis, Service
from tests.support.users.factories import create_user

URLPATTERNS = "urlpatterns = service_urls(\n"
_FILE_AND_CODE = re.compile(r"^\d\. [^\n]*`(\S+\.py)`.*?```python\n(.*?) *```", re.MULTILINE | re.DOTALL)


def parse_recipe(heading: str) -> dict[str, str]:
    """Return the code of each step, by the file that the step names."""
    page = (ROOT / "common/manual/contributing/adding.md").read_text()
    section = page.partition(f"\n## {heading}\n")[2].partition("\n## ")[0]
    return {file: dedent(code) for file, code in _FILE_AND_CODE.findall(section)}


def paste(code: str, file: Path) -> None:
    """Append code to a module. Routes go to the start of its existing `urlpatterns` instead."""
    source = file.read_text()
    if URLPATTERNS in source:
        file.write_text(source.replace(URLPATTERNS, code.removesuffix(")\n")))
    else:
        file.write_text(f"{source}\n\n{code}")


@pytest.mark.long
def test_the_recipe_adds_an_endpoint(tmp_path: Path) -> None:
    for package in ("common", "compose", "user_service"):
        shutil.copytree(ROOT / package, tmp_path / package)
    for file, code in parse_recipe("Add an endpoint").items():
        paste(code, tmp_path / file)
    redis = Redis(tmp_path)
    service = Service("user-service", REDIS_URL=redis.url, WEB_CONCURRENCY="1")
    service.code = tmp_path

    with redis, service:
        email = create_user(service.url, "guide", timezone="Asia/Tokyo")
        response = requests.get(f"{service.url}/users/{email}/timezone", timeout=30)
        paths = requests.get(f"{service.url}/schema?format=json", timeout=30).json()["paths"]
        assert "Warning" not in service.log, "`make lint` rejects a schema with warnings"

    assert response.json() == {"timezone": "Asia/Tokyo"}
    assert paths["/users/{email}/timezone"]["get"]["operationId"] == "read_timezone"
