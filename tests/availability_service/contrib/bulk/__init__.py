"""Tests of availability-service that need the optional app `bulk`."""
