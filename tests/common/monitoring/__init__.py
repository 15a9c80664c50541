"""Tests of common.monitoring."""
