"""Log lines in JSON."""

import json
import logging
import sys

from common.monitoring.log import JsonFormatter


def line(message: str, *arguments: object, exc_info: bool = False) -> str:
    trace = sys.exc_info() if exc_info else None
    record = logging.LogRecord("somewhere", logging.ERROR, "", 0, message, arguments, trace)
    return JsonFormatter("a-service").format(record)


def test_message_includes_its_arguments() -> None:
    entry = json.loads(line("%s is %d", "one", 1))

    assert entry["message"] == "one is 1"
    assert (entry["level"], entry["service"], entry["logger"]) == ("ERROR", "a-service", "somewhere")


def test_traceback_is_on_the_same_line() -> None:
    try:
        int("the bug")
    except ValueError:
        text = line("A bug of ours", exc_info=True)

    assert "\n" not in text
    assert json.loads(text)["trace"].endswith("'the bug'")
