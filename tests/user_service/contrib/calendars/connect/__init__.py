"""Tests of connecting Google and Microsoft accounts."""
