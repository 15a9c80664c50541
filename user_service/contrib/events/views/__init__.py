"""API views of events."""
