"""Booking and rescheduling a meeting."""
