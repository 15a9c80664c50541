"""Tests of HTTP behavior that all endpoints share."""
