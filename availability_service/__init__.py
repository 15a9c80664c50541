"""Computes the times at which a group can meet."""
