"""Signal receivers that keep delivery logs in step with users."""

from typing import Any

from user_service.contrib.events.services.users import DeletedUsers, UserChange
from user_service.contrib.notifications.services import users as services
from user_service.models import User
from user_service.signals import ProgressTracker
from user_service.store.connection import Transaction


def build_log_transaction(*, event_id: str, change: UserChange, **kwargs: Any) -> Transaction:
    return services.build_log_transaction(event_id, change)


def remove_from_all_logs(*, users: DeletedUsers, track: ProgressTracker, **kwargs: Any) -> None:
    services.change_all_logs(dict.fromkeys(users), track)


def change_email_in_all_logs(*, old_user: User, new_user: User, track: ProgressTracker, **kwargs: Any) -> None:
    services.change_all_logs({old_user.email: new_user.email}, track)
