"""The journey of guests whose browser speaks another language than English."""

import re

import pytest
from playwright.sync_api import Page, expect

from tests import texts
from tests.browser.accessibility import assert_accessible, double_text
from tests.browser.conftest import PHONE, ZONE, Open
from tests.browser.events import DAY
from tests.support.servers import System

# All that a page says, also to screen readers.
SAY = """[document.body.innerText, ...[...document.querySelectorAll("body *")].flatMap((element) =>
  ["aria-label", "title", "placeholder", "alt"].map((name) => element.getAttribute(name) ?? ""))].join("\\n")"""


GROUP = "attendees=ann@example.org&attendees=bob@example.org"
WEEK = "start=2030-01-07&end=2030-01-14&timezone=Europe/Berlin"


def find_english(page: Page, known: dict[str, list[str]]) -> list[str]:
    """Return the English texts on a page in the language of these translations."""
    # Some words belong to both languages.
    own = "\n".join(form for forms in known.values() for form in forms)
    english = [text for text in known if len(text) > 4 and "%" not in text and text not in own]
    said = page.evaluate(SAY)
    # To compile an expression for each text would take longer than everything else here.
    return [text for text in english if text in said and re.search(rf"\b{re.escape(text)}(?!\w)", said)]


@pytest.mark.long
@pytest.mark.parametrize("language", ["de", "fr", "es"])
def test_pages_for_people_with_a_week_have_no_word_of_english(
    open_page: Open, system: System, ann: str, bob: str, language: str
) -> None:
    known = texts.load_catalog(language)
    week = f"{system.users}{ann.replace('/users/', '/week/')}"
    find, heatmap = f"{system.suggestions}/find", f"{system.availability}/heatmap"
    page = open_page(week, locale=language, timezone_id=ZONE, **PHONE)
    for address in (
        week,
        f"{week}/dates",
        f"{week}/calendars",
        f"{week}/calendars?choose=nothing",
        f"{system.users}/week?switch",
        f"{system.users}/week?email=nobody",
        f"{system.users}/event/",
        find,
        f"{find}?{GROUP}&{WEEK}",
        f"{find}?{GROUP}&{WEEK}&duration=600",
        f"{find}?{GROUP}&{WEEK}&repeat=weekly",
        f"{find}?{GROUP}&attendees=eve@example.org&{WEEK}",
        f"{find}?{GROUP}&min_attendees=9&start=1900-01-01",
        f"{heatmap}?{GROUP}&{WEEK}",
    ):
        page.goto(address)
        assert (address, find_english(page, known)) == (address, [])


@pytest.mark.long
@pytest.mark.parametrize("language", ["de", "fr", "es"])
def test_guests_meet_without_a_word_of_english(open_page: Open, system: System, language: str) -> None:
    known = texts.load_catalog(language)

    def say(text: str) -> str:
        return known[text][0]

    def check(page: Page) -> None:
        assert find_english(page, known) == []
        assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["viewport"]["width"]

    def answer(page: Page, name: str) -> None:
        page.get_by_label(say("Your name"), exact=True).fill(name)
        page.locator("#answer").get_by_role("gridcell", name="10:00").click()
        page.get_by_role("button", name=say("Save"), exact=True).click()

    ann, ben = (open_page(f"{system.users}/start", locale=language, timezone_id=ZONE, **PHONE) for _ in range(2))
    check(ann)
    create = ann.get_by_role("button", name=say("Create the link"))
    create.click()
    expect(ann.get_by_role("alert")).to_contain_text(say("Choose at least one day."))
    check(ann)
    ann.locator(f".calendar [value='{DAY}']").check()
    create.click()
    link = ann.get_by_label(say("Link for everyone")).input_value()
    answer(ann, "Ann")
    expect(ann.locator("#best li")).to_contain_text(
        known["%(name)s can come. No one else has answered yet"][0] % {"name": "Ann"}
    )
    check(ann)

    ben.goto(link)
    answer(ben, "Ann")
    expect(ben.locator("#answer")).to_contain_text(
        say("%(name)s has answered already. If that is you, use your personal link; otherwise add an initial.")
        % {"name": "Ann"}
    )
    check(ben)
    answer(ben, "Ben")
    expect(ben.locator("#people li")).to_have_count(2)

    ann.reload()
    check(ann)
    ann.get_by_role("button", name=say("Agree"), exact=True).first.click()
    with ann.expect_download() as download:
        ann.get_by_role("link", name=say("Add to my calendar")).click()
    assert download.value.suggested_filename == f"{say('Meeting')}.ics"
    check(ann)
    assert_accessible(ann)
    ann.set_viewport_size(PHONE["viewport"])
    double_text(ann)
    check(ann)
