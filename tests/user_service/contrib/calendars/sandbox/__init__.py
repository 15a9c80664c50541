"""Tests of fetching and parsing calendars in the sandbox."""
