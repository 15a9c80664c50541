"""Tests of the pure functions of availability-service."""
