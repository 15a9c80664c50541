"""Serializers of availability queries and their results."""
