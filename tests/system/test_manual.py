"""The manual: the READMEs as pages of the services."""

import requests

from tests.support.documentation import crawl_manual
from tests.support.servers import System


def test_every_link_leads_to_a_page_and_its_heading(system: System) -> None:
    assert len(crawl_manual(*system.urls.values())) >= 12


def test_a_page_is_the_readme_without_its_comments(system: System) -> None:
    page = requests.get(f"{system.users}/manual/user_service/access", timeout=30).text

    assert "<h1>Access</h1>" in page
    assert "<td><code>" in page
    assert "<!--" not in page
