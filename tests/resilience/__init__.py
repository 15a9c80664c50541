"""Tests of faults and overload, in the services and at the gateway."""
