"""Use the pages as a browser without JavaScript does."""
