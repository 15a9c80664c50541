"""Tests of the pages and of the browsable API."""
