"""The requests that are measured."""

import json
import random
from collections.abc import Callable
from urllib.parse import urlencode

from tests.benchmarks.load import Request
from tests.benchmarks.meetings import FIRST_DATE
from tests.benchmarks.population import ZONES, email, grid
from tests.support.system.servers import System

WINDOW = {"start": FIRST_DATE.isoformat(), "timezone": ZONES[0]}
DEFAULT_BATCH_SIZE = 100
MAX_ATTENDEES_IN_QUERY_STRING = 50

RequestBuilder = Callable[[random.Random], Request]


class RequestFactory:
    """Builds random requests, the same in each run, for a system with `user_count` stored users.

    Nothing is sent. A method that takes `rng` is a `RequestBuilder`, and one that takes a group size returns one.
    """

    def __init__(self, system: System, user_count: int) -> None:
        self.system = system
        self.user_count = user_count
        self.created_count = 0

    def build_batch(self, build: RequestBuilder, count: int = DEFAULT_BATCH_SIZE) -> list[Request]:
        """Return `count` requests of one kind, with random parameters."""
        rng = random.Random(0)
        return [build(rng) for _ in range(count)]

    def _sample_emails(self, rng: random.Random, count: int) -> list[str]:
        """Return the emails of random users, without repetition."""
        return [email(number) for number in rng.sample(range(self.user_count), count)]

    def get_user(self, rng: random.Random) -> Request:
        return Request("GET", self.system.users, f"/users/{email(rng.randrange(self.user_count))}")

    def get_availability(self, rng: random.Random) -> Request:
        """Get a user's weekly availability."""
        return Request("GET", self.system.users, f"/users/{email(rng.randrange(self.user_count))}/availability")

    def put_availability(self, rng: random.Random) -> Request:
        """Replace a user's weekly availability."""
        number = rng.randrange(self.user_count)
        body = json.dumps({"grid": grid(number)}).encode()
        return Request("PUT", self.system.users, f"/users/{email(number)}/availability", body)

    def create_user(self, rng: random.Random) -> Request:
        """Create a user. Each email is used once."""
        self.created_count += 1
        body = {
            "email": f"new{self.user_count}-{self.created_count}@example.com",
            "name": "New",
            "timezone": rng.choice(ZONES),
        }
        return Request("POST", self.system.users, "/users", json.dumps(body).encode())

    def list_users(self, rng: random.Random) -> Request:
        """List a page of about 100 users."""
        return Request("GET", self.system.users, f"/users?{urlencode({'limit': rng.choice([99, 100])})}")

    def get_bulk_availability(self, rng: random.Random) -> Request:
        """Get the weekly availability of 50 users."""
        query = urlencode([("email", address) for address in self._sample_emails(rng, 50)])
        return Request("GET", self.system.users, f"/users/availability?{query}")

    def query_bulk_availability(self, count: int) -> RequestBuilder:
        """Query the weekly availability of a group, as availability-service does."""

        def build(rng: random.Random) -> Request:
            body = json.dumps({"emails": self._sample_emails(rng, count)}).encode()
            return Request("POST", self.system.users, "/users/availability/query", body)

        return build

    def _group_query(self, base_url: str, path: str, count: int, **extra: object) -> RequestBuilder:
        """Query a group with GET, or with POST if it is too large for a query string."""

        def build(rng: random.Random) -> Request:
            attendees = self._sample_emails(rng, count)
            if count <= MAX_ATTENDEES_IN_QUERY_STRING:
                query = urlencode([("attendees", email) for email in attendees] + list({**WINDOW, **extra}.items()))
                return Request("GET", base_url, f"{path}?{query}")
            return Request("POST", base_url, path, json.dumps({"attendees": attendees, **WINDOW, **extra}).encode())

        return build

    def common_time(self, count: int) -> RequestBuilder:
        """Request the common time of `count` attendees."""
        return self._group_query(self.system.availability, "/availability/common", count)

    def heatmap(self, count: int) -> RequestBuilder:
        """Request the heat map of `count` attendees."""
        return self._group_query(self.system.availability, "/availability/heatmap", count)

    def suggestions(self, count: int, **extra: object) -> RequestBuilder:
        """Request suggestions for `count` attendees."""
        return self._group_query(self.system.suggestions, "/suggestions", count, **extra)
