"""Tests of the endpoints under /users."""
