"""Export all users."""

import json
from typing import Any

from common.management.base import ServiceCommand
from user_service.contrib.bulk import services
from user_service.contrib.bulk.serializers import serialize_export
from user_service.store import users


class Command(ServiceCommand):
    """Print all users in the format that `import_users` reads."""

    help = (
        "Print all users as JSON Lines, ordered by email.\n\n"
        "`week` is 42 hexadecimal digits, with Monday 00:00 as the highest bit. If some hours are only partly\n"
        "available, it is one digit 0 or 1 per quarter of an hour. Users who never entered their availability have\n"
        "`has_week: false`. Only calendars with pushed busy times are exported: the others contain credentials."
    )

    def handle(self, *args: Any, **options: Any) -> None:
        with self.progress() as progress:
            for export in progress.track(services.iter_exports(), total=users.count(), description="Users"):
                # Without spaces, even the longest possible line is within the limit of import_users.
                self.stdout.write(json.dumps(serialize_export(*export), separators=(",", ":")))
