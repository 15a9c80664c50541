"""Exceptions of user imports."""


class FileFormatError(ValueError):
    """The file as a whole cannot be imported. An error in a single row is reported in its `ImportRow` instead."""


class MissingColumnError(FileFormatError):
    """A line that was tried as the CSV header lacks a required column.

    Attributes:
        has_email: The email column was found, and only the name column is missing.
    """

    def __init__(self, message: str, *, has_email: bool = False) -> None:
        super().__init__(message)
        self.has_email = has_email


class AmbiguousColumnsError(FileFormatError):
    """The CSV header leaves a choice that only the user can make."""
