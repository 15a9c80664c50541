"""Tests of user_service.timeparse."""
