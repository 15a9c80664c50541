"""Suggestions for attendees with calendars."""
