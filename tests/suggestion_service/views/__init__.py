"""Tests of the endpoints of suggestion-service."""
