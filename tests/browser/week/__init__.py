"""The pages My week, Holidays and exceptions, and Calendars."""
