"""Weekly availability and unusual emails for the tests of user-service."""

from urllib.parse import quote

NEVER = [[0] * 24 for _ in range(7)]
# Valid emails with characters that have a meaning in paths, queries and JSON.
UNUSUAL_EMAILS = [
    "ann+tag@example.org",
    "o'neil@example.org",
    "a/b@example.org",
    "/a@example.org",
    "a/availability@example.org",
    "a/overrides/b@example.org",
    "a/sharing@example.org",
    "a/calendars/b@example.org",
    "a/busy@example.org",
    "a/./b@example.org",
    "availability@example.org",
    "100%@example.org",
    "%2f%00@example.org",
    "who?x=1@example.org",
    "#1@example.org",
    "a&email=b@example.org",
    "{a}|`~!$^*_-=@example.org",
    r'"a\ b\"c"@example.org',
    "a@[127.0.0.1]",
    "a@bücher.example",
    "a@例え.テスト",
    f"{'a' * 64}@{'b' * 60}.{'c' * 60}.{'d' * 59}.example",
]


def user_path(email: str) -> str:
    """Return the path of a user, with as much percent-encoded as possible."""
    return f"/users/{quote(email, safe='')}"


def interval(day: str, start: str, end: str) -> dict[str, str]:
    """Return one interval of a week."""
    return {"day": day, "start": start, "end": end}


def grid(*free: tuple[int, int]) -> list[list[int]]:
    """Return a grid with these available slots, as (day, hour)."""
    return [[int((day, hour) in free) for hour in range(24)] for day in range(7)]
