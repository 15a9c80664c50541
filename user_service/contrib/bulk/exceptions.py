"""Exceptions of user imports."""

from collections.abc import Sequence


class FileFormatError(ValueError):
    """The file as a whole cannot be imported. An error in a single row is reported in its `ImportRow` instead."""


class ColumnError(ValueError):
    """The columns to import are missing, or leave a choice that only the user can make.

    With a `field`, the option for that field's column settles it. `candidates` are the indexes of columns for it.
    """

    def __init__(self, message: str, field: str = "", candidates: Sequence[int] = ()) -> None:
        super().__init__(message)
        self.field = field
        self.candidates = candidates
