"""Tests of the page Calendars."""
