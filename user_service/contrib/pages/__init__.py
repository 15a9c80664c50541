"""HTML pages for events, weekly availability, calendars and login."""
