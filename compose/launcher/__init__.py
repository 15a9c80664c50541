"""The `w2meet` command, which runs the whole system on one machine without containers."""
