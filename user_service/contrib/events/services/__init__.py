"""Use cases of events, shared by the API, the pages and the commands."""
