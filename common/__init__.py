"""Code that all services share."""

__version__ = "1.26"
