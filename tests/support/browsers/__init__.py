"""Drive real browsers."""
