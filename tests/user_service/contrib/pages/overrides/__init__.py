"""Tests of the page Holidays and exceptions."""
