"""The server from availability_service/README.md, which keeps the token of a web page to itself."""

import os
import re
import subprocess
import sys
from pathlib import Path

import requests

from tests.support.access import ANN
from tests.support.servers import HOST, ROOT, Service, eventually, free_port


def test_visitors_get_results_but_not_the_token(ann: str, bob: str, system: dict[str, Service], tmp_path: Path) -> None:
    readme = (ROOT / "availability_service/README.md").read_text()
    (source,) = re.findall("```python\n(import os.*?)```", readme, re.DOTALL)
    port = free_port()
    source = source.replace("http://localhost:8003", system["suggestion-service"].url)
    source = source.replace('"localhost", 8000', f'"{HOST}", {port}')
    (tmp_path / "page.html").write_text("The page")
    site = subprocess.Popen([sys.executable, "-c", source], cwd=tmp_path, env=os.environ | {"W2MEET_TOKEN": ann})
    try:

        def get(path: str) -> requests.Response | None:
            try:
                return requests.get(f"http://{HOST}:{port}{path}", timeout=30)
            except requests.ConnectionError:
                return None

        eventually(lambda: get("/page.html"), "the page")
        response = get("/free")
        assert response is not None
        assert response.json()["suggestions"][0]["available_count"] == 2
        assert ANN not in str(response.json()["suggestions"])
    finally:
        site.kill()
        site.wait()
