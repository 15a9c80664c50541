"""Suggestions for a booking that is to be rescheduled."""
