"""Options that take the same texts as the forms of the browsable API."""

from argparse import ArgumentParser
from typing import Any

from django.core.management.base import CommandError

from common.api.browsable.forms import TextFormat
from user_service.serializers.forms import WEEK_TEXT


def add_availability_argument(parser: ArgumentParser) -> None:
    """Add the option --availability. It can be repeated, so its value is a list of lines."""
    parser.add_argument("--availability", action="append", default=[], metavar="TEXT", help=WEEK_TEXT.help_text)


def parse_text_option(name: str, text_format: TextFormat, *lines: str) -> Any:
    """Return the JSON value of an option's text. Raise a CommandError that names the option."""
    try:
        return text_format.parse("\n".join(lines))
    except ValueError as exc:
        raise CommandError(f"{name}: {exc}") from None
