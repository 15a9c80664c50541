"""Standard output as a pipe. `w2meet --help` uses this module, so it must not import Django."""

import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def exit_on_closed_pipe() -> Iterator[None]:
    """Exit with 1, without a traceback, if the reader of standard output has gone, as `head` does."""
    try:
        try:
            yield
        finally:  # --help ends with SystemExit
            sys.stdout.flush()
    except BrokenPipeError:
        # Python flushes again at exit, which must not fail.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        sys.exit(1)
