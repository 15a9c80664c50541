"""Build a scenario that takes many requests and emails only once, and restore it for each later test."""

from collections.abc import Callable, Hashable
from copy import deepcopy
from datetime import UTC, datetime
from typing import Any, NamedTuple

from tests.support.store.crashes import Dump, Primaries


class Scenario(NamedTuple):
    """What a function has returned, and what it has left behind."""

    result: Any
    dump: Dump
    now: datetime
    calendar_keys: list[str]


class Scenarios:
    """The scenarios in `saved`, for the settings and the clock of one test."""

    def __init__(self, saved: dict[Hashable, Scenario], settings: Any, time_machine: Any) -> None:
        self.saved, self.settings, self.time_machine = saved, settings, time_machine

    def restore_or_build(self, name: Hashable, build: Callable[[], Any], primaries: Primaries) -> Any:
        """Return a copy of the result of `build`, with Redis, the clock and CALENDAR_KEYS as it left them.

        The test that builds the scenario gets a restored one too, so that all tests start in the same state.
        """
        if name not in self.saved:
            result = deepcopy(build())
            self.saved[name] = Scenario(result, primaries.dump(), datetime.now(UTC), self.settings.CALENDAR_KEYS)
        scenario = self.saved[name]
        primaries.restore(scenario.dump)
        self.time_machine.move_to(scenario.now)
        self.settings.CALENDAR_KEYS = scenario.calendar_keys
        return deepcopy(scenario.result)
