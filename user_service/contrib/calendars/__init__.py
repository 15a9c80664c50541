"""Users' calendars: the sources of their busy times."""
