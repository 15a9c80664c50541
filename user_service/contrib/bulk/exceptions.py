"""Exceptions of user imports."""


class FileFormatError(ValueError):
    """The file as a whole cannot be imported. An error in a single row is reported in its `ImportRow` instead."""
