"""Tests of common.middleware."""
