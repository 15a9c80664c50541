"""Serializers that polls and bookings share."""
