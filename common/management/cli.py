"""The command line of a service: `manage.py COMMAND`."""

import gc
import os
import sys
from importlib import import_module

from django.core.exceptions import ImproperlyConfigured
from django.core.management import BaseCommand, ManagementUtility, get_commands

from common import __version__
from common.management.pipes import exit_on_closed_pipe

# Most of Django's other commands need a database.
_DEVELOPER_COMMANDS = ("check", "collectstatic", "diffsettings", "shell", "spectacular")
# These would fail without a remedy, or even succeed: `dumpdata` prints `[]`, which looks like a backup.
_SQL_COMMANDS = (
    "createcachetable",
    "dbshell",
    "dumpdata",
    "flush",
    "inspectdb",
    "loaddata",
    "makemigrations",
    "migrate",
    "optimizemigration",
    "showmigrations",
    "sqlflush",
    "sqlmigrate",
    "sqlsequencereset",
    "squashmigrations",
    "testserver",
)
_THIRD_PARTY_PREFIXES = ("django", "drf_", "rest_")


class ServiceUtility(ManagementUtility):
    """Django's utility, with the version of W2Meet. Its help lists only the commands that are useful here."""

    @exit_on_closed_pipe()
    def execute(self) -> None:
        if self.argv[1:] in (["--version"], ["version"]):
            sys.stdout.write(f"{__version__}\n")
        else:
            gc.disable()  # until the command is loaded: imports create many objects, and hardly any garbage
            try:
                super().execute()
            finally:
                _resume_garbage_collection()

    def fetch_command(self, subcommand: str) -> BaseCommand:
        if subcommand == "test":
            sys.exit(
                "The tests use pytest. Run `make test` in the root of the repository, "
                "or see common/manual/contributing/tests.md."
            )
        if subcommand in _SQL_COMMANDS:
            sys.exit(
                f"{subcommand} needs an SQL database, but W2Meet stores its data in Redis. To copy the users, run "
                "`w2meet user-service export_users`. To save all data, run `w2meet backup`."
            )
        command = super().fetch_command(subcommand)
        _resume_garbage_collection()
        return command

    def main_help_text(self, commands_only: bool = False) -> str:
        commands = sorted(name for name, app in get_commands().items() if not app.startswith(_THIRD_PARTY_PREFIXES))
        if commands_only:
            return "\n".join([*commands, *_DEVELOPER_COMMANDS])
        lines = [f"usage: {self.prog_name} COMMAND ...", ""]
        width = max(map(len, commands))
        for name in commands:
            module = import_module(f"{get_commands()[name]}.management.commands.{name}")
            lines.append(f"  {name:<{width}}  {module.__doc__}")
        developers = f"For developers: {', '.join(_DEVELOPER_COMMANDS)}"
        return "\n".join([*lines, "", developers, f"`{self.prog_name} COMMAND --help` explains a command."])


def _resume_garbage_collection() -> None:
    """Collect garbage again, but skip the objects that exist by now, also when Python exits."""
    if not gc.isenabled():
        gc.freeze()
        gc.enable()


def main(settings_module: str, argv: list[str] | None = None) -> None:
    """Run a management command. An invalid setting exits with a one-line message."""
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", settings_module)
    try:
        ServiceUtility(argv).execute()
    except ImproperlyConfigured as exc:
        sys.exit(str(exc))
