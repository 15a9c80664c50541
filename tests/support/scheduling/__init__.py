"""Queries, Hypothesis strategies and a simple model for common time and suggestions."""
