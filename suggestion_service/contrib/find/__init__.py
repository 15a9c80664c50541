"""The page "Find a time", which shows suggestions."""
