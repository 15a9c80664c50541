"""Common time of attendees with calendars."""
