"""Compatibility with programs and data of released versions."""
