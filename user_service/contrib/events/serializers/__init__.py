"""Validation of requests about events, and their JSON representations."""
