"""Redis clusters and Redis behind Sentinels, with failures between their nodes."""
