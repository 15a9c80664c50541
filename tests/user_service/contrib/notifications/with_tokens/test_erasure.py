"""What remains of a deleted attendee in the organizer's emails, and in Redis."""

from dataclasses import replace

import django_redis
import pytest

from tests.support.meetings.meeting_model import Meeting, Time
from tests.support.meetings.office import local
from tests.support.store.redis_data import find_keys_containing
from tests.support.system import commands
from user_service.contrib.notifications import log_editing
from user_service.contrib.notifications import store as outbox
from user_service.contrib.notifications.models import NotificationKind
from user_service.contrib.notifications.services import subscriptions
from user_service.contrib.notifications.tokens import Subscription

WEEKLY = Meeting(is_busy=None, kind="page", repeat="weekly")
HOUR = 3600


@pytest.fixture
def path(office, book_once):
    """A series of Ann, Ben and Cleo. Ann has heard that Ben misses its second date."""

    def book():
        path = office.book(WEEKLY, "Ben", "Cleo")
        office.receive()
        office.use_link("Ben", path, person="Ben", miss=WEEKLY.date(1))
        office.receive()
        return path

    return book_once(book)


def reject_emails_to_ann(office):
    office.mail_server.replies["rcpt to:<ann"] = "451 later"
    office.receive()
    office.mail_server.replies.clear()


def remove_cleo(office, path):
    assert office.organize(f"{path}/people", remove="Cleo", sure="remove").status_code == 302
    office.receive()


def delete_cleo(office):
    assert commands.call("delete_user", office.emails["Cleo"], "--yes").code == 0


def find_cleo():
    return find_keys_containing(django_redis.get_redis_connection(), "Cleo", "cleo@")


def edit_absences_notice(path, **values):
    def edit(key, notification):
        return key, replace(notification, **values) if key.kind is NotificationKind.ABSENCES else notification

    log_editing.edit(path.rpartition("/")[2], edit)


@pytest.mark.parametrize("undoes", [False, True])
@pytest.mark.parametrize("is_sent", [True, False])
def test_attendee_who_was_removed_and_then_deleted_is_named_nowhere(office, path, is_sent, undoes):
    office.use_link("Cleo", path, person="Cleo", miss=WEEKLY.date(2))
    if undoes:
        office.receive()
        office.use_link("Cleo", path, person="Cleo", come=WEEKLY.date(2))
    office.receive() if is_sent else reject_emails_to_ann(office)
    remove_cleo(office, path)

    delete_cleo(office)

    assert find_cleo() == []
    assert office.receive(HOUR) == []


@pytest.mark.parametrize("is_removed", [False, True])
def test_deleted_attendee_is_not_named_in_a_former_title(office, is_removed):
    path = office.book(WEEKLY, "Ben", "Cleo", title="Ann, Ben and Cleo")
    office.receive()
    office.move_date(path, WEEKLY.date(0), WEEKLY.slot(0, Time(1, 0, 60)))
    office.use_link("Ben", path, person="Ben", miss=WEEKLY.date(3))
    office.receive()
    office.time_machine.move_to(local(WEEKLY.slot(1)[1]))
    office.call("PATCH", path.replace("event", "events"), {"title": "Sync"}, office.get_token("Ann"))
    office.receive()
    if is_removed:
        remove_cleo(office, path)

    delete_cleo(office)

    assert find_cleo() == []
    assert [email.subject for email in office.receive()] == ([] if is_removed else ["One attendee fewer: Sync"])


def test_deletion_erases_the_text_that_release_1_8_kept_after_sending(office, path):
    remove_cleo(office, path)
    edit_absences_notice(path, subject="Cleo declined: Planning", lines=("Cleo declined Mon 25 Mar.",))

    delete_cleo(office)

    assert find_cleo() == []
    assert office.receive(HOUR) == []


def test_waiting_email_about_a_deleted_attendee_is_dropped(office, path):
    office.use_link("Cleo", path, person="Cleo", miss=WEEKLY.date(2))
    reject_emails_to_ann(office)

    delete_cleo(office)

    assert [email.subject for email in office.receive(HOUR)] == ["One attendee fewer: Planning"]


@pytest.mark.parametrize("is_deleted", [False, True])
@pytest.mark.parametrize("action", ["miss", "come"])
def test_waiting_email_of_release_1_8_is_sent_unless_its_attendee_is_deleted(office, path, action, is_deleted):
    office.use_link("Ben", path, person="Ben", come=WEEKLY.date(1))
    if action == "come":
        office.use_link("Cleo", path, person="Cleo", miss=WEEKLY.date(2))
    office.receive()
    office.use_link("Cleo", path, person="Cleo", **{action: WEEKLY.date(2)})
    reject_emails_to_ann(office)
    edit_absences_notice(path, changed_absences=None)

    if is_deleted:
        delete_cleo(office)

    news = {"miss": "Cleo can’t come: Planning, Mon 25 Mar", "come": "Cleo is attending again: Planning, Mon 25 Mar"}
    expected = "One attendee fewer: Planning" if is_deleted else news[action]
    assert [email.subject for email in office.receive(HOUR)] == [expected]


def test_notice_of_release_1_6_is_recognized_by_its_text(office, path):
    edit_absences_notice(path, absences=None, lines=("Without Ben: Mon 18 Mar",))

    outbox.enqueue(path.rpartition("/")[2])

    assert office.receive() == []


def test_waiting_email_keeps_its_news_about_other_attendees(office, path):
    office.use_link("Ben", path, person="Ben", come=WEEKLY.date(1))
    office.use_link("Cleo", path, person="Cleo", miss=WEEKLY.date(2))
    reject_emails_to_ann(office)
    remove_cleo(office, path)

    delete_cleo(office)

    assert find_cleo() == []
    [email] = office.receive(HOUR)
    assert email.subject == "Ben is attending again: Planning, Mon 18 Mar"
    assert "Cleo" not in email.text


def test_waiting_count_of_answers_is_dropped_if_it_has_become_wrong(office):
    path = office.create_poll()
    subscriptions.subscribe(path.rpartition("/")[2], Subscription(office.emails["Ann"], "", 3, "en-GB"))
    reject_emails_to_ann(office)

    delete_cleo(office)

    assert office.receive(HOUR) == []
