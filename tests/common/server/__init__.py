"""Tests of common.server."""
