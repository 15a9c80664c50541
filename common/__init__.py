"""Code that all services share."""

__version__ = "2.4"
