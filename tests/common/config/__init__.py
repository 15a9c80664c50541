"""Tests of common.config."""
