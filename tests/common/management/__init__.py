"""Tests of common.management."""
