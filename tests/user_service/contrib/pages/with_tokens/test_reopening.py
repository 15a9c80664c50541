"""What the organizer and her guests are told when a poll is reopened or gets another time."""

import pytest

from tests.support.pages.page_polls import (
    AFTER_DEADLINE,
    AFTER_MEETING,
    BEN,
    CLEO,
    DEADLINE,
    Poll,
    open_browser,
    press,
    read_text,
)

CANCEL, RESCHEDULE = {"drop": "1"}, {"begin": "2030-01-07T11:00", "timezone": "UTC"}
CLOSED = [({"closes_at": DEADLINE}, AFTER_DEADLINE), ({}, AFTER_MEETING)]


@pytest.mark.parametrize(
    ("form", "button", "consequence", "declined"),
    [
        (CANCEL, "Cancel it", "email subscription will be deleted. Send them the poll’s link.", []),
        (RESCHEDULE, "Change it", "still count as declined. Let them know the new time.", ["ben"]),
    ],
)
@pytest.mark.usefixtures("mail_server")
def test_confirmation_names_who_will_not_hear_of_the_change(api_request, ann, form, button, consequence, declined):
    poll, browser = Poll(api_request, ann), open_browser(token=ann)
    poll.schedule()
    assert "declined" not in read_text(browser.post(f"{poll.path}/slot", form))
    poll.decline("Ben", BEN)
    poll.decline("Cleo", CLEO)
    open_browser(CLEO).post(f"{poll.path}/people", {"rejoin": "Cleo"})

    confirmation = browser.post(f"{poll.path}/slot", form | {"sure": "agree"})

    text = confirmation.context["confirmation"].warning
    assert "Ben has declined, and won’t get an email." in text
    assert consequence in text
    assert "Cleo" not in text
    assert press(browser, confirmation, button).redirect_chain
    assert (list(poll.stored.participants), list(poll.stored.absent_participants)) == (["cleo"], declined)


@pytest.mark.parametrize("form", [CANCEL, RESCHEDULE])
@pytest.mark.parametrize("language", ["en", "de", "es", "fr"])
def test_confirmation_has_every_declined_name_as_text(api_request, ann, form, language):
    poll = Poll(api_request, ann)
    names = ["100% Dan", "%(time)s", "<b>Eve", *(f"Guest {number}" for number in range(7))]
    for name in names:
        poll.answer(name, BEN)
    poll.schedule()
    for name in names:
        poll.decline(name, BEN)

    page = open_browser(poll.key).post(f"{poll.path}/slot", form, headers={"Accept-Language": language})

    assert [name for name in names if name not in read_text(page)] == []


@pytest.mark.parametrize(("fields", "now"), [({}, AFTER_DEADLINE), *CLOSED])
def test_reopening_and_a_dead_link_promise_an_answer_only_if_one_is_possible(
    api_request, ann, time_machine, fields, now
):
    poll, is_open = Poll(api_request, ann, **fields), (fields, now) not in CLOSED
    poll.schedule()
    poll.decline("Ben", BEN)
    time_machine.move_to(now)
    organizer, ben = open_browser(poll.key), open_browser()

    confirmation = organizer.post(f"{poll.path}/slot", CANCEL)
    press(organizer, confirmation, "Cancel it")
    advice = read_text(ben.post(f"{poll.path}/key", {"key": BEN}))

    assert ("When can you come?" in read_text(ben.get(poll.path))) == is_open
    assert ("people can answer again" in read_text(confirmation)) == is_open
    assert ("“Edit poll”" in read_text(confirmation)) != is_open
    assert ("Otherwise, answer again." if is_open else "Contact the organizer.") in advice


def test_dead_link_of_a_scheduled_poll_advises_no_answer(api_request, ann):
    poll = Poll(api_request, ann)
    poll.schedule()
    poll.call("POST", "/people/Ben/key")

    page = open_browser().post(f"{poll.path}/key", {"key": BEN})

    assert "This personal link no longer works. Contact the organizer." in read_text(page)


@pytest.mark.parametrize("form", [CANCEL, RESCHEDULE])
def test_site_without_email_does_not_say_who_gets_none(api_request, ann, form):
    poll = Poll(api_request, ann)
    poll.schedule()
    poll.decline("Ben", BEN)

    text = read_text(open_browser(poll.key).post(f"{poll.path}/slot", form))

    assert "Ben has declined." in text
    assert "get an email" not in text


@pytest.mark.parametrize("button", ["skip", "hold"])
def test_date_of_a_canceled_series_says_that_it_was_canceled(api_request, ann, button):
    poll = Poll(api_request, ann, weekdays=["monday"])
    poll.schedule(repeat="weekly", until="2030-01-21")
    poll.call("DELETE", "/slot")

    page = open_browser(poll.key).post(f"{poll.path}/slot", {button: "2030-01-14"})

    assert (page.status_code, "This series was canceled." in read_text(page)) == (409, True)
