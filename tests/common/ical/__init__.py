"""Tests of common.ical."""
