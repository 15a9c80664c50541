"""Tests of common.domain."""
