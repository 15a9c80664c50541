"""Run services, commands, containers and earlier releases as real processes."""
