"""Settings for property tests."""

from hypothesis import settings


def min_examples(count: int) -> settings:
    """Return a decorator that runs at least `count` examples, or those of the profile if it has more.

    The quick profile has few, for tests that send requests. A test of pure functions can afford many more.
    """
    return settings(max_examples=max(count, settings().max_examples))
