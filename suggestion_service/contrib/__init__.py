"""Optional apps of suggestion-service. They import the core, which never imports them."""
