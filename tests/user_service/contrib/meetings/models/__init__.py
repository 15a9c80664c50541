"""Tests of the models of meetings."""
