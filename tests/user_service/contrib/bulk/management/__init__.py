"""Tests of the commands import_users and export_users."""
