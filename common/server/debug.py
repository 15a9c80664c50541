"""Keep secrets off Django's error page, which lists the settings and the environment if DEBUG is set."""

import re
from typing import Any
from urllib.parse import SplitResult

from django.views.debug import SafeExceptionReporterFilter

from common.config.redis_url import RedisURL

# A URL can have a password before its host, or in its query.
_URL_WITH_POSSIBLE_SECRET = re.compile(r"://.*[@?]", re.DOTALL)


class URLMaskingFilter(SafeExceptionReporterFilter):
    """Django masks a setting by its name, such as REDIS_PASSWORD. This also masks the URLs that can hold a password."""

    def cleanse_setting(self, key: int | str, value: Any) -> Any:
        is_parsed_url = isinstance(value, SplitResult | RedisURL)
        if is_parsed_url or (isinstance(value, str) and _URL_WITH_POSSIBLE_SECRET.search(value)):
            return self.cleansed_substitute
        return super().cleanse_setting(key, value)
