"""Tests of importing and exporting availability as iCalendar files."""
