"""Inspect and restore the data in Redis, and make Redis fail."""
