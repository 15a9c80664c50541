"""Tests of the service functions of meetings."""
