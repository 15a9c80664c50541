"""Tests of common.server.middleware."""
