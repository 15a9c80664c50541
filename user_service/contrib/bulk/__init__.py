"""Import and export users in bulk."""
