"""Polls, and the API under /events. Participants answer through a link, without an account."""
