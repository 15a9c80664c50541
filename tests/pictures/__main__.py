"""Generate the images of the README in .github/images, from a system with the users of `seed_demo`."""

import tempfile
from pathlib import Path
from urllib.parse import urlencode

import requests
from playwright.sync_api import sync_playwright

from tests.support.browsers import chromium
from tests.support.system.commands import run
from tests.support.system.servers import ROOT, System

IMAGES = ROOT / ".github" / "images"
ATTENDEES = [f"{name}@example.org" for name in ("ann", "bob", "cyd", "dee", "eva")]
TIMEZONE = "Europe/Berlin"
QUERY = {"start": "2030-01-07", "timezone": TIMEZONE, "min_attendees": 4}
# Elements that exist once a page has finished loading.
API_SELECTORS = (".response-info .str",)
EVENT_SELECTORS = ("td[data-others='3']", "#best li")


def main() -> None:
    """Capture the browsable API, the heat map, an event on a phone, and the image for link previews."""
    with tempfile.TemporaryDirectory() as folder, System(DATA_DIR=folder) as system:
        assert run("user_service", "seed_demo", REDIS_URL=system.redis_url).code == 0
        take_screenshot(
            build_suggestions_url(system), IMAGES / "browsable-api.png", API_SELECTORS, width=1000, height=900
        )
        (IMAGES / "heatmap.svg").write_text(fetch_heatmap(system))
        event = create_event(system)
        take_screenshot(event, IMAGES / "event.png", EVENT_SELECTORS, width=390, height=1080)
        take_screenshot(event, ROOT / "common/web/static/common/preview.png", EVENT_SELECTORS, width=1200, height=630)


def build_suggestions_url(system: System) -> str:
    """Return the URL of three suggestions for two users."""
    query = {
        "attendees": ATTENDEES[:2],
        "duration": 60,
        "prefer": "first",
        "limit": 3,
        "start": QUERY["start"],
        "timezone": TIMEZONE,
    }
    return f"{system.suggestions}/suggestions?{urlencode(query, doseq=True, safe='@/')}"


def fetch_heatmap(system: System) -> str:
    """Return the heat map of five users as SVG."""
    query = urlencode([*(("attendees", email) for email in ATTENDEES), *QUERY.items(), ("format", "svg")])
    return requests.get(f"{system.availability}/availability/heatmap?{query}", timeout=30).text


def create_event(system: System) -> str:
    """Create an event with a few answers, and return the URL of its page."""
    dates = ["2030-01-08", "2030-01-09", "2030-01-10"]
    fields = {"title": "Team lunch", "timezone": TIMEZONE, "dates": dates, "start": "11:00", "end": "15:00"}
    event = requests.post(f"{system.users}/events", json=fields, timeout=30).json()
    availability = {
        "Ben": (dates[:2], "11:00", "13:00"),
        "Cleo": (dates, "12:00", "15:00"),
        "Dana": (dates, "12:00", "14:00"),
    }
    for name, (free_dates, start, end) in availability.items():
        answer = {"intervals": [{"date": day, "start": start, "end": end} for day in free_dates]}
        assert requests.put(f"{system.users}/events/{event['id']}/people/{name}", json=answer, timeout=30).ok
    return str(event["url"])


def take_screenshot(url: str, file: Path, selectors: tuple[str, ...], *, width: int, height: int) -> None:
    """Take a screenshot of a page, once it has an element for each of the selectors."""
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=chromium.path(), args=list(chromium.OPTIONS))
        page = browser.new_page(viewport={"width": width, "height": height}, locale="en-GB", timezone_id=TIMEZONE)
        page.goto(url)
        for selector in selectors:
            page.locator(selector).first.wait_for()
        page.screenshot(path=file)
        browser.close()


if __name__ == "__main__":
    main()
