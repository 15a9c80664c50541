"""With logins, a person who cannot be found may have joined without sharing their hours."""

import pytest

from tests.support.access.tokens import BOB, http_get
from tests.support.pages.page_bookings import book
from tests.support.pages.page_polls import open_browser, read_text

HINT = "They may also have joined without sharing their hours with you."


def test_search_says_that_the_person_may_not_share(ann, suggestions):
    page = http_get(suggestions, f"/find?attendees={BOB},nobody@example.org&duration=60", ann)

    assert HINT in read_text(page)


@pytest.mark.parametrize("is_open", [False, True])
def test_invitation_says_so_only_with_logins(ann, bob, settings, is_open):
    browser = open_browser(token=ann)
    settings.IS_OPEN = is_open
    path = book(browser, [BOB])

    page = read_text(browser.post(f"{path}/invite", {"email": "nobody@example.org"}))

    assert ("hasn’t joined yet" in page, HINT in page) == (True, not is_open)
