"""What this app adds to the commands of events."""
