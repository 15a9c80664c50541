"""The page of a poll."""
