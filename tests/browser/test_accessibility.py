"""Accessibility of every page: axe, widths from 320 px, light and dark mode."""

import pytest

from tests.support.browsers.accessibility import assert_accessible, double_text_size
from tests.support.browsers.browser import OpenPage
from tests.support.system.servers import System

GROUP = "attendees=ann@example.org&attendees=bob@example.org"
WEEK = "start=2030-01-07&end=2030-01-14&timezone=Europe/Berlin"
PAGES = [
    ("user-service", "/start"),
    ("user-service", "/week"),
    ("user-service", "/week/ann@example.org/dates"),
    ("user-service", "/week/ann@example.org/calendars"),
    ("user-service", "/login"),
    ("user-service", "/manual"),
    ("user-service", "/manual/operating/running"),
    ("user-service", "/manual/operating/settings"),
    ("suggestion-service", f"/find?{GROUP}&min_attendees=1&{WEEK}"),
    ("availability-service", f"/heatmap?{GROUP}&{WEEK}"),
]
STATES = [
    ("user-service", "/week?email=ann"),
    ("user-service", "/week/eve@example.org"),
    ("suggestion-service", "/find"),
    ("suggestion-service", f"/find?{GROUP}&duration=240&{WEEK}"),
    ("suggestion-service", "/find?attendees=ann@example.org&duration=60&start=2030-01-08&end=2030-01-09&timezone=UTC"),
    ("suggestion-service", f"/find?{GROUP}&attendees=somebody.with.quite.a.long.name{'x' * 40}@example.org&{WEEK}"),
    ("suggestion-service", f"/find?attendees=bob&last_day=2020-01-01&duration=0&step=7&{WEEK}"),
    ("availability-service", "/heatmap"),
    ("availability-service", f"/heatmap?{GROUP}&start=2030-01-07&end=2030-01-21&timezone=UTC"),
]
API_PAGES = [
    ("user-service", "/?format=api"),
    ("user-service", "/users"),
    ("user-service", "/users/ann@example.org/availability"),
    ("user-service", "/users/nobody@example.org"),
    ("user-service", "/users/ann@example.org"),
    ("user-service", "/events"),
    ("availability-service", f"/availability/common?{GROUP}&min_attendees=1"),
    ("availability-service", "/availability/common"),
    ("suggestion-service", f"/suggestions?{GROUP}&prefer=best"),
    ("suggestion-service", "/nothing"),
]
# Swagger UI's own markup is not ours.
OWN_MARKUP = {"exclude": [["#swagger-ui"]]}
SERIOUS = {"serious", "critical"}

pytestmark = pytest.mark.extended


@pytest.mark.parametrize(("service", "path"), [*PAGES, *STATES])
def test_page_is_accessible(system: System, ann: str, bob: str, open_page: OpenPage, service: str, path: str) -> None:
    assert_accessible(open_page(system.urls[service] + path, timezone_id="Europe/Berlin"))


@pytest.mark.parametrize(("service", "path"), PAGES)
def test_page_is_accessible_with_text_of_200_percent(
    system: System, ann: str, bob: str, open_page: OpenPage, service: str, path: str
) -> None:
    page = open_page(system.urls[service] + path, timezone_id="Europe/Berlin")
    double_text_size(page)

    assert_accessible(page)


@pytest.mark.parametrize(("service", "path"), API_PAGES)
def test_page_of_the_browsable_api_is_accessible(
    system: System, ann: str, bob: str, open_page: OpenPage, service: str, path: str
) -> None:
    page = open_page(system.urls[service] + path)

    assert_accessible(page)


def test_docs_are_accessible(system: System, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/docs")
    page.locator(".opblock").first.wait_for()

    assert_accessible(page, SERIOUS, OWN_MARKUP)
