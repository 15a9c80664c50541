"""Deleting users and changing their email, across all optional apps, on one Redis and on a cluster."""
