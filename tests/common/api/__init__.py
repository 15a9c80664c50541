"""Tests of common.api."""
