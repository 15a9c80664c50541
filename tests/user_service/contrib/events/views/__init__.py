"""Tests of the endpoints of events."""
