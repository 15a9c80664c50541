"""The availability query and its result, shared by availability-service and suggestion-service."""
