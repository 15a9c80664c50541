"""The `w2meet` command: runs the whole system, a backup, or a management command of one service.

Each subcommand imports what it needs when it runs, so that the others and `--help` start quickly.
"""

import os
import signal
import sys
from argparse import ArgumentParser, Namespace, RawDescriptionHelpFormatter
from functools import cache

from django.core.exceptions import ImproperlyConfigured

from common import __version__
from common.management.pipes import exit_on_closed_pipe
from compose.launcher import config

EXAMPLES = """\
examples:
  w2meet run
  w2meet user-service list_users
  w2meet suggestion-service suggest ann@example.org bob@example.org --duration 30

`w2meet SERVICE help` lists the commands of a service, `w2meet SERVICE COMMAND --help` explains one.
"""


def main() -> None:
    """Run the subcommand. An invalid setting exits with a one-line message."""
    service = sys.argv[1] if len(sys.argv) > 1 else ""
    try:
        if service in config.SERVICES:
            _run_management_command(service, *sys.argv[2:])
        else:
            with exit_on_closed_pipe():
                arguments = _build_parser().parse_args()
            _run_launcher_command(arguments)
    except ImproperlyConfigured as exc:
        sys.exit(str(exc))
    except KeyboardInterrupt:  # Ctrl-C before the supervisor has installed its signal handlers
        sys.exit(128 + signal.SIGINT)


def _run_management_command(service: str, *arguments: str) -> None:
    from common.management.cli import ServiceUtility  # noqa: PLC0415
    from compose.launcher.shared_settings import use_shared_settings, validate_running  # noqa: PLC0415

    _export_proxies()
    _validate_service(service, *arguments[:1])
    if service == "user-service" and _uses_store(*arguments):
        validate_running()
    use_shared_settings()
    os.environ.update(DJANGO_SETTINGS_MODULE=f"{config.package_name(service)}.settings")
    ServiceUtility([f"w2meet {service}", *arguments]).execute()


def _run_launcher_command(arguments: Namespace) -> None:
    from compose.launcher import redis_data, run  # noqa: PLC0415

    _export_proxies()
    if arguments.command == "run":
        run.main()
    else:
        sys.exit(redis_data.run_script(arguments.command, *arguments.file))


@cache
def _find_commands(service: str) -> set[str]:
    """Return the names of the commands in the package of a service, also those of disabled optional apps."""
    modules = (config.ROOT / config.package_name(service)).glob("**/management/commands/[!_]*.py")
    return {module.stem for module in modules}


def _validate_service(service: str, command: str = "help") -> None:
    """Exit if the command belongs to another service."""
    if command in _find_commands(service):
        return
    for other in config.SERVICES:
        if command in _find_commands(other):
            sys.exit(f"{service} has no command {command}. Use `w2meet {other} {command}`.")


def _uses_store(command: str = "help", *arguments: str) -> bool:
    """Return whether a command of user-service can read or change the data."""
    store_commands = {*_find_commands("user-service"), "shell", "runserver"}
    return command in store_commands and {"-h", "--help", "--version"}.isdisjoint(arguments)


def _export_proxies() -> None:
    """Set at least one proxy variable. Otherwise, forked processes ask macOS for its proxies, and may crash."""
    from urllib.request import getproxies  # noqa: PLC0415

    proxies = getproxies()
    proxies.setdefault("no", f"localhost,{config.HOST}")
    for scheme, value in proxies.items():
        os.environ[f"{scheme}_proxy"] = value


def _build_parser() -> ArgumentParser:
    parser = ArgumentParser(
        "w2meet",
        description="Find when a group can meet.",
        epilog=EXAMPLES,
        formatter_class=RawDescriptionHelpFormatter,
    )
    parser.add_argument("--version", action="version", version=__version__)
    commands = parser.add_subparsers(title="commands", dest="command", metavar="COMMAND", required=True)
    commands.add_parser(
        "run",
        help="start Redis and the three services, until Ctrl-C",
        description="Run the whole system on this machine, without containers.",
    )
    commands.add_parser("backup", help="save the data in a tar file").add_argument("file", nargs=1)
    commands.add_parser("restore", help="replace the data with a backup").add_argument("file", nargs=1)
    commands.add_parser("repair", help="cut the damaged end off Redis's append-only file").set_defaults(file=[])
    for service in config.SERVICES:
        commands.add_parser(service, help=f"run a management command of {service}")
    return parser


if __name__ == "__main__":
    main()
