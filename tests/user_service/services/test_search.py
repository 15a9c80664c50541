"""The text search of the API and of the commands."""

import pytest

from user_service.services.search import contains_text


@pytest.mark.parametrize(
    ("search", "name"),
    [
        ("jose garcia", "José García"),
        ("García  José", "Jose Garcia"),
        ("jose example.org", "José García"),
        ("soren lukasz", "Søren Łukasz"),
        ("STRASSE", "Straße"),
        ("yilmaz", "Yılmaz"),  # noqa: RUF001
        ("민수", "김민수"),
        ("García, José", "José García"),
        ("García,José", "José García"),
        ("John;Ann", "Ann John"),
        ("12.1", "Room 12.1"),
        ("12-1", "Room 12.1"),
        ("b12", "Room B-12"),
        ("obrien", "Pat O'Brien"),
        ("O'Brien", "Pat O\N{RIGHT SINGLE QUOTATION MARK}Brien"),
        ("mary-jane", "Mary Jane Doe"),
        ("mary jane", "Mary-Jane Doe"),
        ("Ann <user@example.org>;", "Ann"),
    ],
)
def test_each_word_must_occur_regardless_of_order_case_accents_and_punctuation(search, name):
    assert contains_text(search, "user@example.org", name)


@pytest.mark.parametrize(
    ("search", "name"),
    [
        ("jose ruiz", "José García"),
        ("orgjos", "José"),
        ("がと", "かとう"),
        ("use@example.org", "Ann"),
        ("anna", "Ann Adams"),
        ("12.1", "Room 12.2"),
        ("12.1", "Room 121"),
        ("121", "Room 12.1"),
        ("🎉", "Ann"),
    ],
)
def test_other_words_do_not_match(search, name):
    assert not contains_text(search, "user@example.org", name)
