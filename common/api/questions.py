"""What a form of the browsable API asks before it sends a risky change. `api-forms.js` asks it."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date


@dataclass(frozen=True, slots=True, kw_only=True)
class Question:
    """It is asked if `field` was changed to a date from `since` on, on one of these ISO `weekdays`.

    Attributes:
        remedy_field: It is not asked if that field was changed too.
    """

    field: str
    text: str
    since: date = date.min
    weekdays: Sequence[int] = range(1, 8)
    remedy_field: str = ""
