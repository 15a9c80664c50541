"""The initials in a person's avatar."""

import pytest

from common.web.templatetags.elements import avatar, format_initials


@pytest.mark.parametrize(
    ("name", "initials"),
    [("Ann", "A"), ("élodie van der Berg", "ÉB"), ("Ann Albers (2)", "AA"), ("李 明", "李明"), ("42", "4"), ("", "")],
)
def test_initials_are_those_of_the_first_and_the_last_word(name: str, initials: str) -> None:
    assert format_initials(name) == initials


def test_initials_are_escaped() -> None:
    assert 'data-initials="&quot;"' in avatar('"><script>')
