"""user-service: stores users and their availability in Redis."""
