"""Pure functions that choose meetings from the common time of a group."""
