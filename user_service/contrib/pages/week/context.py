"""The template context of *My week*."""

from typing import NamedTuple

from django.conf import settings
from django.utils.translation import gettext

from common.domain import week
from common.web.formatting import format_weekday
from user_service.contrib.meetings.formatting import format_day_hours
from user_service.contrib.pages.week.forms import SHARING_RULE_LABELS, EditConflict, WeekForm
from user_service.models import User
from user_service.services.sharing import get_displayed_sharing


class ComparisonRow(NamedTuple):
    """One value of a user in both versions of an edit conflict."""

    label: str
    stored: str
    submitted: str


def build_comparison(conflict: EditConflict, form: WeekForm) -> list[ComparisonRow]:
    stored, submitted = conflict.stored, conflict.submitted
    rows = [
        ComparisonRow(str(field.label), getattr(stored, field.name), getattr(submitted, field.name))
        for field in form.profile_fields
    ]
    for day, stored_hours, submitted_hours in zip(
        week.DAYS, _format_days(stored), _format_days(submitted), strict=True
    ):
        rows.append(ComparisonRow(format_weekday(day), stored_hours, submitted_hours))
    if not settings.IS_OPEN:
        rows.append(ComparisonRow(gettext("Who can see it"), _format_sharing(stored), _format_sharing(submitted)))
    return rows


def _format_days(user: User) -> list[str]:
    return [format_day_hours(quarters) or gettext("not free") for quarters in week.to_days(user.week)]


def _format_sharing(user: User) -> str:
    sharing = get_displayed_sharing(user)
    label = SHARING_RULE_LABELS[sharing.rule]
    return f"{label}: {', '.join(sharing.emails)}" if sharing.emails else str(label)
