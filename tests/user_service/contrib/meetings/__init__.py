"""Tests of meetings: the models, the store and the rules that polls and bookings share."""
