"""Tests of the management commands of availability-service."""
