"""Tests of email notifications."""
