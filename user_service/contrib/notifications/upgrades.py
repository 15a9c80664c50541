"""Handle the entries that earlier releases have left in delivery logs.

| step                    | data up to | when it runs                                          |
| ----------------------- | ---------- | ----------------------------------------------------- |
| `add_absences`          | 1.6        | whenever the send loop compares an event with its log |
| `replace_quoted_title`  | 1.7        | when a user's name or email in a title is replaced    |
| `add_changed_absences`  | 1.8        | whenever the send loop compares an event with its log |
| `has_news_only_in_text` | 1.8        | after that step                                       |
| `drop_sent_text`        | 1.8        | for every log, in `delete_user` and `change_email`    |
| `add_timezone`          | 1.9        | whenever an invitation is decoded                     |

Old data can reappear, after a rollback or from a backup, so every step can be repeated. A key that an earlier release
did not store needs no step if `codec.py` can give it a default.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace

from user_service.contrib.notifications.models import (
    Absences,
    Invitation,
    News,
    Notice,
    Notification,
    NotificationKey,
    NotificationKind,
)


def add_absences(notice: Notice, absences: Absences, lines: Sequence[str]) -> Notice:
    """Record what a notice without `absences` reports: the current ones if it has their `lines`, else nothing.

    The text also changes with the language, which then repeats the email.
    """
    if notice.absences is not None:
        return notice
    return replace(notice, absences=absences if notice.has_lines(lines) else frozenset())


def replace_quoted_title(news: News, titles: Mapping[str, str]) -> News:
    """Replace the title in `New title: ...`."""
    for old_title, new_title in titles.items():
        news = replace(news, summary=news.summary.replace(old_title, new_title))
    return news


def add_changed_absences(notice: Notice, absences: Absences) -> Notice:
    """Count all that a waiting notice reports as news, once its text is outdated. Until then it is sent as it is."""
    if notice.is_sent or notice.changed_absences is not None or (notice.lines and notice.absences == absences):
        return notice
    return replace(notice, changed_absences=notice.absences or frozenset())


def has_news_only_in_text(notice: Notice) -> bool:
    """Return whether a notice of absences is unsent, and only its text says what is new."""
    return not notice.is_sent and notice.changed_absences is None


def drop_sent_text(key: NotificationKey, notification: Notification) -> tuple[NotificationKey, Notification]:
    """Drop the text that a notice of absences kept after it was sent. It can name people whom the event has lost."""
    has_text = key.kind is NotificationKind.ABSENCES and notification.is_sent
    return key, notification.as_sent() if has_text else notification


def add_timezone(invitation: Invitation) -> Invitation:
    """Take the recipient's time zone from the first line of the time, which ends with it unless it is a whole day."""
    if not invitation.timezone and (match := re.match(r".* \((\S+)\)$", invitation.time, re.MULTILINE)):
        return replace(invitation, timezone=match[1])
    return invitation
