"""Run functions in parallel threads."""

import threading
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from threading import Barrier


@contextmanager
def run_in_threads(work: Iterable[Callable[[], object]], stop: threading.Event) -> Iterator[None]:
    """Start each function in a thread. At the end of the context, set `stop`, and wait for all threads."""
    threads = [threading.Thread(target=function) for function in work]
    for thread in threads:
        thread.start()
    try:
        yield
    finally:
        stop.set()
        for thread in threads:
            thread.join()


def call_concurrently[R](calls: Sequence[Callable[[], R]]) -> list[R]:
    """Call the functions at the same time, each in a thread, and return their results."""
    start = Barrier(len(calls))

    def run(call: Callable[[], R]) -> R:
        start.wait()
        return call()

    with ThreadPoolExecutor(len(calls)) as threads:
        return list(threads.map(run, calls))
