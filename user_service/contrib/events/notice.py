"""A meeting as mail and calendar files tell it to one person."""

from typing import Any, NamedTuple, Self

import orjson


class Notice(NamedTuple):
    """A meeting as one person is told about it. `start` and `end` are minutes since 1970.

    A `series` has how it repeats, the time zone, and each start. A whole day is one of the time zone `day_in`. Another
    mail than an invitation has no `start`, and only matters until its `end`. `known` has the `facts` that the
    person surely knows from earlier mail, and `news` says what has changed since.
    """

    uid: str
    start: int
    end: int
    title: str
    place: str | None = None
    series: list[Any] | None = None
    is_canceled: bool = False
    # The others do not make it another notice. `at` is the second of the change, and `text` has the time in words.
    sequence: int = 0
    at: int = 0
    language: str = ""
    text: str = ""
    link: str = ""
    day_in: str = ""
    refusals: int = 0
    retry_at: int = 0
    is_sent: bool = False
    is_known: bool = False  # an earlier mail may have brought the meeting into the person's calendar
    known: list[Any] | None = None
    news: str = ""
    is_coming: bool = False  # the person has said so

    @property
    def facts(self) -> list[Any]:
        """The time, title and place. People get a mail if one of them changes."""
        return [self.start, self.end, self.title, self.place, self.series]

    @property
    def last_known(self) -> list[Any] | None:
        """The `known` of the next notice."""
        return self.facts if self.is_sent else self.known

    @property
    def until(self) -> int:
        """The end of the last meeting."""
        return self.end + (int(self.series[2][-1]) - self.start if self.series else 0)

    @classmethod
    def decode(cls, text: bytes) -> Self:
        """Return the notice of stored JSON. A later release may have added fields."""
        return cls(**{name: value for name, value in orjson.loads(text).items() if name in cls._fields})
