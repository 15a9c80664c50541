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
    ],
)
def test_each_word_must_occur_regardless_of_order_case_and_accents(search, name):
    assert contains_text(search, "user@example.org", name)


@pytest.mark.parametrize(("search", "name"), [("jose ruiz", "José García"), ("orgjos", "José"), ("がと", "かとう")])
def test_other_words_do_not_match(search, name):
    assert not contains_text(search, "user@example.org", name)
