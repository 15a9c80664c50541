"""Access to events."""
