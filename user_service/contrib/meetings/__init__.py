"""Meetings: the record, the store and the rules that polls and bookings share. It has no endpoints of its own."""
