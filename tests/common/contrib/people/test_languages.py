"""The translations of the pages for guests."""

import filecmp
import re
import shutil
from datetime import date
from pathlib import Path

import pytest
from django.utils.translation import override

from common.pages.words import translate, write_day
from tests import texts

LANGUAGES = sorted(folder.name for folder in texts.FOLDER.iterdir())
KEPT = re.compile(r'%\(\w+\)s|\{\w+\}|href="[^"]*"')


@pytest.mark.skipif(not shutil.which("xgettext"), reason="needs gettext")
def test_translations_have_the_texts_of_the_pages(tmp_path: Path) -> None:
    """If this fails, run `make texts`, and translate the new texts."""
    folder = Path(shutil.copytree(texts.FOLDER, tmp_path / "locale"))

    texts.main(folder)

    for language in LANGUAGES:
        stored, needed = (texts.read(Path(top, language, "LC_MESSAGES/django.po")) for top in (texts.FOLDER, folder))
        assert (needed.keys() - stored.keys(), stored.keys() - needed.keys()) == (set(), set()), language
    for file in filter(Path.is_file, folder.rglob("*")):
        same = filecmp.cmp(file, texts.FOLDER / file.relative_to(folder), shallow=False)
        assert same, f"run `make texts`: {file.name}"  # pytest takes a minute to compare such long texts


@pytest.mark.parametrize("language", LANGUAGES)
def test_each_text_is_translated_with_its_placeholders(language: str) -> None:
    file = texts.FOLDER / language / "LC_MESSAGES/django.po"

    def is_right(text: str, form: str, *, is_singular: bool) -> bool:
        kept, wanted = KEPT.findall(form), KEPT.findall(text)
        spelled_out = {"%(count)s"} if is_singular else set()  # "one person"
        are_kept = set(wanted) - spelled_out <= set(kept) <= set(wanted)
        return bool(form) and are_kept and len(kept) <= len(wanted)  # more: a text that stands twice

    wrong = [
        text
        for text, forms in texts.read(file).items()
        for number, form in enumerate(forms)
        if not is_right(text, form, is_singular=number < len(forms) - 1)
    ]

    assert wrong == []
    assert "#, fuzzy" not in file.read_text(encoding="utf-8")


@pytest.mark.parametrize("language", LANGUAGES)
def test_what_the_api_says_is_translated_with_its_values(language: str) -> None:
    """Also after it was stored as an English sentence."""
    known = texts.read(texts.FOLDER / language / "LC_MESSAGES/django.po")
    sentences = {text: form for text, [form, *_] in known.items() if re.search(r"\{\w+\}", text) and "%" not in text}
    assert len(sentences) > 50

    for text, form in sentences.items():
        values = {name: f"{name}.example.org" for name in re.findall(r"\{(\w+)\}", text)}
        with override(language):
            assert translate(text.format(**values)) == form.format(**values)


def test_each_sentence_of_the_api_is_translated_by_itself() -> None:
    text = "a.example.org is not found. Connect it again."
    with override("de"):
        assert translate(text) == "a.example.org wurde nicht gefunden. Verbinde ihn noch einmal."
    assert translate(text) == text


def test_french_months_are_shortened_as_browsers_do() -> None:
    """Scripts write dates on the same page."""
    with override("fr"):
        assert [write_day(date(2030, month, 4), "fr") for month in (1, 2)] == ["ven. 4 janv.", "lun. 4 févr."]
