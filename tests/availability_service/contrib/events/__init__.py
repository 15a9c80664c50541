"""Common time of the participants of an event."""
