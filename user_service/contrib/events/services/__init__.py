"""Use cases of polls, shared by the API, the pages and the commands."""
