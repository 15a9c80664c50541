"""Tests of the commands that list meetings and their conflicts."""
