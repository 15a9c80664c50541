"""Tests of the endpoints of availability-service."""
