"""Tests of the code that the guest pages share."""
