"""Tests of common.api.browsable."""
