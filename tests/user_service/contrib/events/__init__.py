"""Tests of polls, and of the API under /events."""
