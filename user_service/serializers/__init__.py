"""Validation of requests, and the JSON of responses."""
