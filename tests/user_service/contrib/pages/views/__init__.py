"""Tests of the pages of polls and meetings."""
