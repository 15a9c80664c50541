"""Sample users, and files to import them from."""
