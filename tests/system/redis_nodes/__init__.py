"""The system on Redis clusters and behind Sentinels, with failures between the nodes."""
