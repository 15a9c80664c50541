"""The translation catalogs of the guest pages."""

import filecmp
import re
import shutil
from datetime import date
from pathlib import Path

import pytest
from django.utils.translation import override

from common.contrib.pages.queries import AvailabilityQueryForm
from common.web.formatting import format_day
from common.web.i18n import get_language_tag, translate_message
from tests import texts

LANGUAGES = sorted(folder.name for folder in texts.LOCALE_DIR.iterdir())
PLACEHOLDER_OR_LINK = re.compile(r'%\(\w+\)s|\{\w+\}|href="[^"]*"')


@pytest.mark.long
@pytest.mark.skipif(not shutil.which("xgettext"), reason="needs gettext")
def test_catalogs_are_up_to_date(tmp_path: Path) -> None:
    """If this fails, run `make texts`, and translate the new messages."""
    locale_dir = Path(shutil.copytree(texts.LOCALE_DIR, tmp_path / "locale"))

    texts.main(locale_dir)

    for language in LANGUAGES:
        stored, extracted = texts.load_catalog(language), texts.load_catalog(language, locale_dir)
        assert (extracted.keys() - stored.keys(), stored.keys() - extracted.keys()) == (set(), set()), language
    for file in filter(Path.is_file, locale_dir.rglob("*")):
        is_unchanged = filecmp.cmp(file, texts.LOCALE_DIR / file.relative_to(locale_dir), shallow=False)
        assert is_unchanged, f"run `make texts`: {file.name}"  # pytest takes a minute to diff files of this size


def test_sources_of_english_messages_exist() -> None:
    """A module that has moved would silently lose its translations."""
    assert [source for source in texts.ENGLISH_MESSAGE_SOURCES if not (texts.ROOT / source).exists()] == []


def test_sentences_are_extracted_from_messages_only() -> None:
    source = """
def check(name, limit):
    "A docstring is skipped."
    field = Field(help_text="A help text is skipped.")
    raise ValueError(f"{name} has more than {limit + 1} items. Delete some first.")
"""

    assert list(texts.find_unmarked_sentences(source)) == ["{a} has more than {b} items.", "Delete some first."]


@pytest.mark.parametrize("language", LANGUAGES)
def test_every_message_is_translated_with_its_placeholders(language: str) -> None:
    def is_valid(msgid: str, translation: str, *, is_singular: bool) -> bool:
        actual, expected = PLACEHOLDER_OR_LINK.findall(translation), PLACEHOLDER_OR_LINK.findall(msgid)
        optional = {"%(count)s"} if is_singular else set()  # "one person"
        has_same_placeholders = set(expected) - optional <= set(actual) <= set(expected)
        is_duplicated = len(actual) > len(expected)
        return bool(translation) and has_same_placeholders and not is_duplicated

    invalid = [
        msgid
        for msgid, forms in texts.load_catalog(language).items()
        for index, form in enumerate(forms)
        if not is_valid(msgid, form, is_singular=index < len(forms) - 1)
    ]

    assert invalid == []
    assert "#, fuzzy" not in (texts.LOCALE_DIR / language / "LC_MESSAGES/django.po").read_text(encoding="utf-8")


@pytest.mark.parametrize("language", LANGUAGES)
def test_formatted_api_messages_are_translated_with_their_values(language: str) -> None:
    catalog = texts.load_catalog(language)
    templates = {
        msgid: forms[0] for msgid, forms in catalog.items() if re.search(r"\{\w+\}", msgid) and "%" not in msgid
    }
    assert len(templates) > 50

    for msgid, translation in templates.items():
        values = {name: f"{name}.example.org" for name in re.findall(r"\{(\w+)\}", msgid)}
        with override(language):
            assert translate_message(msgid.format(**values)) == translation.format(**values)


def test_message_that_quotes_a_huge_value_is_not_translated() -> None:
    message = f"{'a' * 10_000} is not found."

    with override("de"):
        assert translate_message(message) == message


def test_api_messages_are_translated_sentence_by_sentence() -> None:
    message = "a.example.org is not found. Connect it again."
    with override("de"):
        assert translate_message(message) == "a.example.org wurde nicht gefunden. Verbinde ihn noch einmal."
    assert translate_message(message) == message


def test_french_months_are_abbreviated_as_in_browsers() -> None:
    """Scripts format other dates on the same page."""
    with override("fr"):
        assert [format_day(date(2030, month, 4)) for month in (1, 2)] == ["ven. 4 janv.", "lun. 4 févr."]


@pytest.mark.parametrize(
    ("language", "tag", "day"),
    [
        (None, "en-GB", "Mon 7 Jan"),
        ("en", "en-GB", "Mon 7 Jan"),
        ("en-US", "en-US", "Mon, Jan 7"),
        ("de", "de", "Mo., 7. Jan."),
    ],
)
def test_dates_follow_the_active_language(language: str | None, tag: str, day: str) -> None:
    with override(language):
        assert (get_language_tag(), format_day(date(2030, 1, 7))) == (tag, day)


@pytest.mark.parametrize("language", ["en-GB", "en-US", "en-AU"])
def test_all_variants_of_english_parse_a_date_alike(language: str) -> None:
    with override(language):
        assert AvailabilityQueryForm.base_fields["last_day"].clean("01/02/2030") == date(2030, 1, 2)


def test_only_texts_about_calendars_say_event() -> None:
    """Pages say "poll" or "meeting". An event is an entry in the visitor's own calendar."""
    about_calendars = re.compile("calendar|tentative|marked as free|couldn’t be read|that are not over", re.IGNORECASE)

    messages = [text for text in texts.load_catalog("de") if re.search(r"\b[Ee]vents?\b", text)]

    assert [text for text in messages if not about_calendars.search(text)] == []
