"""Export all users."""

import json
from typing import Any

from common.management.base import ServiceCommand
from user_service.contrib.bulk.services import represent_lines
from user_service.pagination import MAX_PAGE_SIZE
from user_service.store import users


class Command(ServiceCommand):
    """Print what `import_users` reads."""

    help = (
        "Print all users, ordered by email, as JSON: one object on each line.\n\n"
        "`week` is 42 hexadecimal digits, with Monday 00:00 as the highest bit. If some hours are only partly\n"
        "available, it is a digit 0 or 1 for each quarter of an hour. Users who never entered a week have\n"
        "`has_week: false`. Calendars are exported only if a program pushes their busy time: all others\n"
        "contain secrets."
    )

    def work(self, options: dict[str, Any]) -> None:
        with self.progress() as progress:
            task = progress.add_task("Users", total=users.count())
            for page in users.iter_pages(MAX_PAGE_SIZE):
                for line in represent_lines(page):
                    # Without blanks, the longest possible line is within the limit of import_users.
                    self.stdout.write(json.dumps(line, separators=(",", ":")))
                progress.advance(task, len(page))
