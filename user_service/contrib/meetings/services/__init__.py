"""Use cases of meetings, shared by the APIs, the pages and the commands."""
