"""The command `w2meet`: runs the whole system, or a management command of one service."""

import os
import sys
from argparse import ArgumentParser, RawDescriptionHelpFormatter
from urllib.request import getproxies

from django.core.exceptions import ImproperlyConfigured

from common import __version__
from common.management.cli import Utility
from compose.launcher import run

EXAMPLES = """\
examples:
  w2meet run
  w2meet user-service list_users
  w2meet suggestion-service suggest ann@example.org bob@example.org --duration 30

`w2meet SERVICE help` lists the commands of a service, `w2meet SERVICE COMMAND --help` explains one.
"""


def main() -> None:
    """Run what the command line names. A bad setting ends the program with one line."""
    service = sys.argv[1] if len(sys.argv) > 1 else ""
    # A forked process that asks macOS for its proxies may crash: pass them on in variables, and never none.
    proxies = {"no": f"localhost,{run.HOST}"} | getproxies()
    os.environ.update({f"{name}_proxy": value for name, value in proxies.items()})
    try:
        if service in run.SERVICES:
            run.use_ports_of_running_system()
            os.environ.update(DJANGO_SETTINGS_MODULE=f"{run.module(service)}.settings")
            Utility([f"w2meet {service}", *sys.argv[2:]]).execute()
        else:
            _parser().parse_args()
            run.main()
    except ImproperlyConfigured as error:
        sys.exit(str(error))
    except KeyboardInterrupt:  # before the supervisor handles it
        sys.exit(130)


def _parser() -> ArgumentParser:
    parser = ArgumentParser(
        "w2meet",
        description="Find when a group can meet.",
        epilog=EXAMPLES,
        formatter_class=RawDescriptionHelpFormatter,
    )
    parser.add_argument("--version", action="version", version=__version__)
    commands = parser.add_subparsers(title="commands", metavar="COMMAND", required=True)
    commands.add_parser("run", help="start Redis and the three services, until Ctrl-C", description=run.__doc__)
    for service in run.SERVICES:
        commands.add_parser(service, help=f"run a management command of {service}")
    return parser


if __name__ == "__main__":
    main()
