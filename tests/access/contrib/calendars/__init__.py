"""Access control for calendars."""
