"""Exceptions of user imports."""


class FileFormatError(ValueError):
    """The file as a whole cannot be imported. An error in a single row is reported in its `ImportRow` instead."""


class ColumnError(ValueError):
    """The CSV columns to import are missing, or leave a choice that only the user can make."""
