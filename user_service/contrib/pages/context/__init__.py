"""Template context for the larger pages."""
