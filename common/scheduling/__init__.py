"""The question about a group, which availability-service and suggestion-service answer."""
