"""The settings that pytest starts with: those of user-service, plus the names that only the other services define.

Each pytest process gets its own ports, so that several can run at once. The variables are also inherited by the
servers and commands that tests start. A test package switches to its service with `use_service_settings`.
"""

import os

from tests.support.system.servers import HOST, RELAXED_TIMEOUTS, free_port

os.environ.update(
    REDIS_URL=f"redis://{HOST}:{free_port()}/0",
    USER_SERVICE_URL=f"http://{HOST}:{free_port()}",
    AVAILABILITY_SERVICE_URL=f"http://{HOST}:{free_port()}",
    **RELAXED_TIMEOUTS,
)

from tests.support.config.combined_settings import *

# Otherwise WhiteNoise lists all static files for each new client, which takes longer than most requests.
WHITENOISE_AUTOREFRESH = True
