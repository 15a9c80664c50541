"""The pages in browsers whose language is not English."""

import pytest
from playwright.sync_api import Page, expect

from tests import texts
from tests.support.browsers.accessibility import assert_accessible, double_text_size
from tests.support.browsers.browser import PHONE, TIMEZONE, OpenPage, find_untranslated_messages
from tests.support.browsers.event_page import DAY, schedule_button
from tests.support.system.servers import System

GROUP = "attendees=ann@example.org&attendees=bob@example.org"
WEEK = "start=2030-01-07&end=2030-01-14&timezone=Europe/Berlin"


@pytest.mark.extended
@pytest.mark.parametrize("language", ["de", "fr", "es"])
def test_user_pages_are_fully_translated(
    open_page: OpenPage, system: System, ann: str, bob: str, language: str
) -> None:
    catalog = texts.load_catalog(language)
    week = f"{system.users}{ann.replace('/users/', '/week/')}"
    find, heatmap = f"{system.suggestions}/find", f"{system.availability}/heatmap"
    page = open_page(week, locale=language, timezone_id=TIMEZONE, **PHONE)
    for url in (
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
        page.goto(url)
        assert (url, find_untranslated_messages(page, catalog)) == (url, [])


@pytest.mark.extended
@pytest.mark.parametrize("language", ["de", "fr", "es"])
def test_guest_pages_are_fully_translated(open_page: OpenPage, system: System, language: str) -> None:
    catalog = texts.load_catalog(language)

    def translate(text: str) -> str:
        return catalog[text][0]

    def check(page: Page) -> None:
        assert find_untranslated_messages(page, catalog) == []
        assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["viewport"]["width"]

    def answer(page: Page, name: str) -> None:
        page.get_by_label(translate("Your name"), exact=True).fill(name)
        page.locator("#answer").get_by_role("gridcell", name="10:00").click()
        page.get_by_role("button", name=translate("Save"), exact=True).click()

    ann, ben = (open_page(f"{system.users}/start", locale=language, timezone_id=TIMEZONE, **PHONE) for _ in range(2))
    check(ann)
    create = ann.get_by_role("button", name=translate("Create the link"))
    create.click()
    expect(ann.get_by_role("alert")).to_contain_text(translate("Choose at least one day."))
    check(ann)
    ann.locator(f".calendar [value='{DAY}']").check()
    create.click()
    link = ann.get_by_label(translate("Link for everyone")).input_value()
    answer(ann, "Ann")
    expect(ann.locator("#best li")).to_contain_text(
        catalog["%(name)s can come. No one else has answered yet"][0] % {"name": "Ann"}
    )
    check(ann)

    ben.goto(link)
    answer(ben, "Ann")
    expect(ben.locator("#answer")).to_contain_text(
        translate("%(name)s has answered already. If that is you, use your personal link; otherwise add an initial.")
        % {"name": "Ann"}
    )
    check(ben)
    answer(ben, "Ben")
    expect(ben.locator("#people li")).to_have_count(2)

    ann.reload()
    check(ann)
    schedule_button(ann).click()
    with ann.expect_download() as download:
        ann.get_by_role("link", name=translate("Add to my calendar")).click()
    assert download.value.suggested_filename == f"{translate('Meeting')}.ics"
    check(ann)
    assert_accessible(ann)
    ann.set_viewport_size(PHONE["viewport"])
    double_text_size(ann)
    check(ann)
