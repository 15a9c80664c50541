"""Tests of the page My week."""
