"""Tests of failures and overload, in the services and at the gateway."""
