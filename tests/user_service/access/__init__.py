"""Tests of access control, with ACCESS=token: user-service in this process, and all services as real processes."""
