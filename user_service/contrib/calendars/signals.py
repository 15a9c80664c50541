"""Signals for the apps that store reservations."""

from django.dispatch import Signal

# Sent by the worker after a `user` with reservations has changed their time zone. Sent again if a receiver raises.
reservations_outdated = Signal()
