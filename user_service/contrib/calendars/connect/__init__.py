"""Connects Google Calendar and Microsoft 365 accounts through OAuth. Only busy times are fetched."""
