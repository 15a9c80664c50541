"""Optional apps of availability-service. They import the core, which never imports them."""
