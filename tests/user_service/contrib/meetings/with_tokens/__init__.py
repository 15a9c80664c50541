"""The rules of a meeting, on every route."""
