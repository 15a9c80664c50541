"""Import and export of availability as iCalendar files."""
