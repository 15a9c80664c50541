"""Use cases of access control, shared by the API, the pages and the commands."""
