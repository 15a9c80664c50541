"""Signals for apps that store data about events."""

from django.dispatch import Signal

# Users are about to be removed from an event, or to get another email in it. Arguments: `event_id`, and `change`, a
# UserChange. Each receiver returns a Transaction on the event's bucket, which is written atomically with the event.
event_users_changing = Signal()
