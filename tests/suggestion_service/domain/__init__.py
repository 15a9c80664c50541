"""Tests of the pure functions of suggestion-service."""
