"""Who is offered to book a suggestion."""

import pytest

from suggestion_service.contrib.find.context import Visitor
from tests.support.users.factories import email


@pytest.mark.quick
@pytest.mark.parametrize(
    ("name", "is_logged_in", "can_book"), [("ann", True, True), ("bob", True, False), ("bob", False, True)]
)
def test_logged_in_visitor_books_only_meetings_that_they_attend(name: str, is_logged_in: bool, can_book: bool) -> None:
    assert Visitor(email(name), "UTC", is_logged_in).can_book([email("ann")]) == can_book
