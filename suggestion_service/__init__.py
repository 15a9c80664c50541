"""Suggests meeting times for a group."""
