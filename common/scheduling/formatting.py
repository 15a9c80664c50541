"""The parts that all answers about a group share: what their JSON contains, and the same in words.

The serializers only describe: `SettledQuestion` writes the answers, which is three times as fast.
"""

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from typing import Any

from django.utils.translation import gettext, gettext_noop
from rest_framework import serializers

from common.api.fields import described
from common.domain import group
from common.domain.week import DAYS
from common.scheduling.views import PoolSerializer
from common.web.formatting import format_day, format_time_of_day, join_words
from common.web.i18n import BRITISH

MOST_JOINED = 4  # people in a heading
MOST_NAMED = 5  # people in a list of notes

_EMPTY = {
    group.NO_AVAILABILITY: gettext_noop("Nothing found: someone has no free time then."),
    group.NO_OVERLAP: gettext_noop("Nothing found: everyone has free time, but not at the same time."),
    group.TOO_SHORT: gettext_noop("Nothing found: the longest common time, %(longest_minutes)s minutes, is too short."),
}
_TOO_SHORT_ALIGNED = gettext_noop(
    "Nothing found: counted from a start on a multiple of %(align)s minutes, the longest common time, "
    "%(longest_minutes)s minutes, is too short."
)
_BECAUSE = {
    group.UNSET: gettext_noop("has not entered any free time yet"),
    group.WEEK: gettext_noop("usually not free then"),
    group.DATE: gettext_noop("not free on these dates"),
    group.CALENDAR: gettext_noop("busy in their calendar"),
}
# About the calendar of one person, and about those of several.
_CALENDARS = {
    "stale": (
        gettext_noop("A calendar of %(name)s could not be read lately. It is known as of %(as_of)s."),
        gettext_noop("People with a calendar that could not be read lately: %(count)s."),
    ),
    "unread": (
        gettext_noop("A calendar of %(name)s has not been read yet."),
        gettext_noop("People with a calendar that has not been read yet: %(count)s."),
    ),
    "beyond": (
        gettext_noop("A calendar of %(name)s is known until %(until)s only."),
        gettext_noop("People with a calendar that is not known until the end: %(count)s."),
    ),
    "partial": (
        gettext_noop("A calendar of %(name)s could be read only in part."),
        gettext_noop("People with a calendar that could be read only in part: %(count)s."),
    ),
}


class PeopleField(serializers.ListField):
    """Emails. The people of an event have names instead."""

    child = serializers.CharField()


class IntervalSerializer(serializers.Serializer[Any]):
    """An interval, and who is available."""

    start = serializers.DateTimeField()
    end = serializers.DateTimeField(help_text="Exclusive.")
    day = serializers.ChoiceField(choices=DAYS, help_text="Weekday of the start, in the answer's time zone.")
    available_count = serializers.IntegerField()
    available = PeopleField(required=False, help_text="Unless names=false.")
    missing = PeopleField(required=False, help_text="Unless names=false.")


# Emails, sorted; with names=false their number.
PeopleOrCountField = described({"oneOf": [{"type": "array", "items": {"type": "string"}}, {"type": "integer"}]})


class ReadingSerializer(serializers.Serializer[Any]):
    """How up to date the calendars of one person are."""

    as_of = serializers.DateTimeField(allow_null=True, help_text="The oldest read.")
    until = serializers.DateTimeField(allow_null=True, help_text="When the first of their calendars ends.")


class CalendarsSerializer(serializers.Serializer[Any]):
    """How complete the busy time behind an answer is."""

    as_of = serializers.DateTimeField(allow_null=True, help_text="The oldest read. Null if there is none.")
    stale = PeopleOrCountField(help_text="People with a calendar that could not be read lately.")
    unread = PeopleOrCountField(help_text="People with a calendar that was never read.")
    beyond = PeopleOrCountField(help_text="People with a calendar that ends before the window does.")
    partial = PeopleOrCountField(help_text="People with an account or a calendar of which a part could not be read.")
    readings = serializers.DictField(
        child=ReadingSerializer(),
        required=False,
        help_text="Details about the people in `stale`, `unread` and `beyond`, by email. Unless names=false.",
    )


class GroupAnswerSerializer(serializers.Serializer[Any]):
    """The question as it was understood, and why there is no time, if so."""

    event = serializers.CharField(required=False, help_text="The id of the event, if the question is about one.")
    attendees = PeopleField(help_text="Emails, or the names of the people of the event.")
    optional_attendees = PeopleField(required=False)
    pools = PoolSerializer(many=True, required=False, help_text="If the request has any.")
    buffer = serializers.IntegerField(required=False, help_text="If the request has any.")
    booking = serializers.CharField(required=False, help_text="If the request has one.")
    timezone = serializers.CharField()
    start = serializers.DateTimeField(help_text="Start of the window.")
    end = serializers.DateTimeField(help_text="End of the window, exclusive.")
    empty_reason = serializers.ChoiceField(
        choices=[group.NO_AVAILABILITY, group.NO_OVERLAP], allow_null=True, help_text="Why there is no common time."
    )
    blockers_count = serializers.IntegerField(required=False, help_text="Without common time: how many are in the way.")
    blockers = PeopleField(required=False, help_text="Without common time: who is in the way. Unless names=false.")
    because = serializers.DictField(
        child=serializers.ChoiceField(choices=group.BLOCKER_REASONS),
        required=False,
        help_text="Why each blocker is not available.",
    )
    calendars = CalendarsSerializer(
        allow_null=True, help_text="How complete the busy time behind the answer is. Null without calendars."
    )


def name_people(emails: Iterable[str], names: Mapping[str, str]) -> dict[str, str]:
    """Return the names of people by email, in alphabetical order. Those without a name have their email."""
    named = {email: names.get(email, email) for email in emails}
    return dict(sorted(named.items(), key=lambda each: group.name_sort_key(each[1].casefold()))) if names else named


def join_names(names: Sequence[str]) -> str:
    """Return names for a heading, such as `Ann, Ben and Cleo`, or only the number of many people."""
    return gettext("%(count)s people") % {"count": len(names)} if len(names) > MOST_JOINED else join_words(names)


def explain(answer: Mapping[str, Any]) -> str:
    code = answer["empty_reason"]
    words = _TOO_SHORT_ALIGNED if code == group.TOO_SHORT and "align" in answer else _EMPTY[code]
    return gettext(words) % answer


def explain_blockers(answer: Mapping[str, Any], names: Mapping[str, str]) -> list[tuple[str, str]]:
    """Return each blocker by name, and why they are not available: an empty text if the answer does not say."""
    blockers, because = name_people(answer.get("blockers", []), names), answer.get("because", {})
    return [(name, gettext(_BECAUSE[because[email]]) if email in because else "") for email, name in blockers.items()]


def explain_calendars(answer: Mapping[str, Any], names: Mapping[str, str], language: str = BRITISH) -> list[str]:
    """Return a sentence for each way in which the busy time behind an answer may be incomplete.

    `names` maps emails to names, as far as they are known. If there are many people, the last sentence counts all.
    """
    calendars = answer["calendars"] or {}
    sentences = []
    for note, (of_one, of_several) in _CALENDARS.items():
        people = calendars.get(note, 0)
        if isinstance(people, list):
            readings = calendars.get("readings", {})
            if note == "stale":  # a calendar that was never read is among the unread ones
                people = [email for email in people if readings[email]["as_of"]]
            for email, name in [*name_people(people, names).items()][:MOST_NAMED]:
                times = {
                    side: f"{format_day(moment, language)} {moment.year}, {format_time_of_day(moment, language)}"
                    for side, text in readings.get(email, {}).items()
                    if text
                    for moment in [datetime.fromisoformat(text)]
                }
                sentences.append(gettext(of_one) % ({"name": name} | times))
            people = len(people) if len(people) > MOST_NAMED else 0
        if people:
            sentences.append(gettext(of_several) % {"count": people})
    return sentences
