"""Tests of service functions."""
