"""The requests that are measured."""

import json
import random
from collections.abc import Callable
from urllib.parse import urlencode

from tests.benchmarks.load import Call
from tests.benchmarks.meetings import FIRST
from tests.benchmarks.population import ZONES, email, grid
from tests.support.servers import System

WINDOW = {"start": FIRST.isoformat(), "timezone": ZONES[0]}
DIFFERENT = 100

Make = Callable[[random.Random], Call]


class Calls:
    """Random calls to a system with a given number of users, the same in each run."""

    def __init__(self, system: System, users: int) -> None:
        self.system = system
        self.users = users
        self.created = 0

    def some(self, make: Make, count: int = DIFFERENT) -> list[Call]:
        """Return different calls of one kind."""
        rng = random.Random(0)
        return [make(rng) for _ in range(count)]

    def emails(self, rng: random.Random, count: int) -> list[str]:
        """Return random users, without repetition."""
        return [email(number) for number in rng.sample(range(self.users), count)]

    def read(self, rng: random.Random) -> Call:
        """Read a user."""
        return Call("GET", self.system.users, f"/users/{email(rng.randrange(self.users))}")

    def read_week(self, rng: random.Random) -> Call:
        """Read a user's week."""
        return Call("GET", self.system.users, f"/users/{email(rng.randrange(self.users))}/availability")

    def replace_week(self, rng: random.Random) -> Call:
        """Replace a user's week."""
        number = rng.randrange(self.users)
        body = json.dumps({"grid": grid(number)}).encode()
        return Call("PUT", self.system.users, f"/users/{email(number)}/availability", body)

    def create(self, rng: random.Random) -> Call:
        """Create a user. Each email is used once."""
        self.created += 1
        body = {"email": f"new{self.users}-{self.created}@example.com", "name": "New", "timezone": rng.choice(ZONES)}
        return Call("POST", self.system.users, "/users", json.dumps(body).encode())

    def page(self, rng: random.Random) -> Call:
        """List a hundred users."""
        return Call("GET", self.system.users, f"/users?{urlencode({'limit': rng.choice([99, 100])})}")

    def look_up(self, rng: random.Random) -> Call:
        """Look up the weeks of fifty users."""
        query = urlencode([("email", address) for address in self.emails(rng, 50)])
        return Call("GET", self.system.users, f"/users/availability?{query}")

    def fetch_weeks(self, count: int) -> Make:
        """Query the weeks of a group, as availability-service does."""

        def make(rng: random.Random) -> Call:
            body = json.dumps({"emails": self.emails(rng, count), "encoding": "compact"}).encode()
            return Call("POST", self.system.users, "/users/availability/query", body)

        return make

    def group(self, url: str, path: str, count: int, **extra: object) -> Make:
        """Query a group with GET, or with POST if it is too large for a query string."""

        def make(rng: random.Random) -> Call:
            attendees = self.emails(rng, count)
            if count <= 50:
                query = urlencode([("attendees", email) for email in attendees] + list({**WINDOW, **extra}.items()))
                return Call("GET", url, f"{path}?{query}")
            return Call("POST", url, path, json.dumps({"attendees": attendees, **WINDOW, **extra}).encode())

        return make

    def common(self, count: int) -> Make:
        """Request the common time of `count` attendees."""
        return self.group(self.system.availability, "/availability/common", count)

    def heatmap(self, count: int) -> Make:
        """Request the heat map of `count` attendees."""
        return self.group(self.system.availability, "/availability/heatmap", count)

    def suggest(self, count: int, **extra: object) -> Make:
        """Request suggestions for `count` users."""
        return self.group(self.system.suggestions, "/suggestions", count, **extra)
