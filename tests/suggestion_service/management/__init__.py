"""Tests of the management commands of suggestion-service."""
