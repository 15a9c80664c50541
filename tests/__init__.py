"""Tests: one package for each service, and `system` for all services together."""
