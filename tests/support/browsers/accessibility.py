"""Accessibility checks: axe violations, contrast, and overflow in narrow windows."""

from collections.abc import Collection
from typing import Any

from axe_playwright_python.sync_playwright import Axe
from playwright.sync_api import Locator, Page

ALL_IMPACTS = ("minor", "moderate", "serious", "critical")
WIDTHS = (320, 390, 400, 1280)
# iPhones zoom in, and stay zoomed, when a field with a font below 16 px gets the focus.
TOO_WIDE_SCRIPT = """[...document.querySelectorAll("body *:not(.scroll *, .many *)")]
  .filter((element) => element.getBoundingClientRect().right > innerWidth || element.scrollWidth > innerWidth)
  .map((element) => element.outerHTML.slice(0, 80))"""
SMALL_FIELDS_SCRIPT = """
[...document.querySelectorAll("input, select, textarea")]
  .filter((field) => !/^(checkbox|radio|hidden)$/.test(field.type) && parseFloat(getComputedStyle(field).fontSize) < 16)
  .map((field) => field.outerHTML.slice(0, 100))
"""

# The contrast ratio between the backgrounds of two elements (WCAG 2.2).
CONTRAST_SCRIPT = """
(elements) => {
  const [lighter, darker] = elements.map((element) => {
    const [red, green, blue] = getComputedStyle(element).backgroundColor.match(/[\\d.]+/g).map((part) => {
      const share = part / 255;
      return share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4;
    });
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue + 0.05;
  }).sort((one, other) => other - one);
  return lighter / darker;
}
"""


def compute_contrast(page: Page, one: Locator, other: Locator) -> float:
    """Return the contrast ratio between the backgrounds of two elements: 1 to 21."""
    return float(page.evaluate(CONTRAST_SCRIPT, [one.element_handle(), other.element_handle()]))


def assert_accessible(page: Page, impacts: Collection[str] = ALL_IMPACTS, context: Any = None) -> None:
    """Check with axe on a light phone and on a dark desktop, and that the page never scrolls sideways."""
    small_fields = page.evaluate(SMALL_FIELDS_SCRIPT)
    assert not small_fields, small_fields
    for scheme, width in (("light", 390), ("dark", 1280)):
        page.emulate_media(color_scheme=scheme)
        _assert_no_axe_violations(page, width, impacts, context)
    for width in WIDTHS:
        page.set_viewport_size({"width": width, "height": 844})
        assert page.evaluate("document.documentElement.scrollWidth") <= width, page.evaluate(TOO_WIDE_SCRIPT)


def double_text_size(page: Page) -> None:
    """Reload the page with a text size of 200 %."""
    script = "document.documentElement.style.fontSize = '200%'"
    page.add_init_script(f"document.addEventListener('readystatechange', () => {{ {script}; }})")
    page.reload()


def _assert_no_axe_violations(page: Page, width: int, impacts: Collection[str], context: Any) -> None:
    page.set_viewport_size({"width": width, "height": 844})
    violations = Axe().run(page, context=context, options={"resultTypes": ["violations"]}).response["violations"]
    failures = [
        (violation["id"], violation["nodes"][0]["html"]) for violation in violations if violation["impact"] in impacts
    ]
    assert not failures, failures
