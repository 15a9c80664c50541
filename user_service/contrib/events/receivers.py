"""Signal receivers that update events when a user is deleted or changes their email."""

from collections.abc import Callable
from typing import Any

from user_service.contrib.events.links import build_event_url
from user_service.contrib.events.services import users as services
from user_service.models import User
from user_service.signals import ProgressTracker


def remove_from_meetings(*, user: User, **kwargs: Any) -> None:
    services.remove_from_meetings(user)


def remove_from_all_events(
    *, users: services.DeletedUsers, track: ProgressTracker, report: Callable[[str, str], None], **kwargs: Any
) -> None:
    for organizer, event in services.remove_from_all_events(users, track):
        report(organizer.email, build_event_url(event))


def change_email_in_meetings(*, old_user: User, new_user: User, **kwargs: Any) -> None:
    services.change_email_in_meetings(old_user, new_user.email)


def change_email_in_all_events(*, old_user: User, new_user: User, track: ProgressTracker, **kwargs: Any) -> None:
    services.change_email_in_all_events(old_user, new_user.email, track)
