"""Tests of import and export, and of demo users."""
