"""Tables that need an entry for each value of an enum. mypy checks a `match`, but not the keys of a dictionary."""

from collections.abc import Iterable

import pytest
from django.utils.module_loading import import_string

from common.domain.recurrence import FREQUENCIES
from suggestion_service.serializers import ALIGNMENTS
from user_service.access.models import Scope
from user_service.contrib.calendars.models import OAUTH_KINDS, CalendarKind, CalendarState
from user_service.contrib.meetings.permissions import RateLimit
from user_service.models import SharingRule

VALUES_BY_TABLE: dict[str, Iterable[str]] = {
    "common.domain.recurrence.WEEKS_BY_FREQUENCY": FREQUENCIES,
    "suggestion_service.contrib.find.forms.ALIGN_CHOICES": ["", *map(str, ALIGNMENTS)],
    "suggestion_service.contrib.find.forms.REPEAT_CHOICES": ["", *FREQUENCIES],
    "suggestion_service.formatting._SCHEDULES": FREQUENCIES,
    "user_service.access.services.scopes.SCOPE_DESCRIPTIONS": Scope,
    "user_service.contrib.calendars.sandbox.clients.oauth.PROVIDER_NAMES": OAUTH_KINDS,
    "user_service.contrib.calendars.serializers._FIELDS_BY_KIND": set(CalendarKind) - {CalendarKind.UPLOAD},
    "user_service.contrib.calendars.sync.SYNC_FUNCTIONS": set(CalendarKind) - {CalendarKind.BUSY},
    "user_service.contrib.meetings.formatting._SERIES_FORMATS": FREQUENCIES,
    "user_service.contrib.meetings.permissions.REQUESTS_PER_MINUTE": RateLimit,
    "user_service.contrib.pages.calendars.context._SOURCE_LABELS": CalendarKind,
    "user_service.contrib.pages.calendars.context._STATUS_LABELS": CalendarState,
    "user_service.contrib.pages.context.summary.REPEAT_LABELS": FREQUENCIES,
    "user_service.contrib.pages.week.forms.SHARING_RULE_LABELS": SharingRule,
}


@pytest.mark.parametrize("table", VALUES_BY_TABLE)
def test_table_has_an_entry_for_each_value(table: str) -> None:
    assert dict(import_string(table)).keys() == set(VALUES_BY_TABLE[table])
