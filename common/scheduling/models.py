"""A question about a group, and the common time that answers it, as the services send them to each other."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, NamedTuple, Self
from zoneinfo import ZoneInfo

from common.domain import timezones
from common.domain.group import AttendeeIndex, EmptyReason, Quorum, Segment
from common.domain.sync_status import GroupSyncStatus
from common.domain.timezones import format_rfc3339, weekday_name
from common.domain.window import Window, WindowRequest

NAMED_BY_DEFAULT = 100  # people
_KNOWN_OF_EVENT = ("title", "duration", "attendees", "optional_attendees")


class Pool(NamedTuple):
    """People or rooms of whom `min_attendees` are enough."""

    attendees: list[str]
    min_attendees: int


@dataclass(frozen=True)
class Question:
    """A question about a group. Emails are sorted; each is required, optional, or in one of the `pools`.

    People need `buffer` minutes between this meeting and others. The own time of a `booking` is not in the way. A
    question about an event has its id in place of people, and may leave the `quorum` to it (0). Only a `detailed`
    answer says who is available in each interval.
    """

    attendees: list[str]
    optional_attendees: list[str]
    quorum: int
    window: Window | WindowRequest
    names: bool
    detailed: bool
    event: str | None = None
    repeat: str | None = None
    pools: Sequence[Pool] = ()
    buffer: int = 0
    booking: str | None = None

    @classmethod
    def from_validated(cls, values: dict[str, Any]) -> Self:
        """Build the question from the validated values of a QuestionSerializer."""
        required, optional = values.get("attendees", []), values["optional_attendees"]
        pools = [Pool(**pool) for pool in values.get("pools", ())]
        size = sum(map(len, (required, optional, *(pool.attendees for pool in pools))))
        return cls(
            attendees=required,
            optional_attendees=optional,
            # A series rarely suits everyone every time, so one person is enough.
            quorum=values.get("min_attendees", min(len(required), 1) if "repeat" in values else len(required)),
            window=values["window"],
            names=values.get("names", size <= NAMED_BY_DEFAULT),
            detailed="min_attendees" in values or bool(optional or pools) or "event" in values,
            event=values.get("event"),
            repeat=values.get("repeat"),
            pools=pools,
            buffer=values["buffer"],
            booking=values.get("booking"),
        )

    @property
    def all_attendees(self) -> list[str]:
        """All attendees, including optional ones and pools."""
        return self.attendees + self.optional_attendees + [email for pool in self.pools for email in pool.attendees]

    def without(self, people: Collection[str]) -> Self:
        required = [email for email in self.attendees if email not in people]
        optional = [email for email in self.optional_attendees if email not in people]
        return replace(self, attendees=required, optional_attendees=optional, quorum=min(self.quorum, len(required)))

    def to_request(self) -> dict[str, Any]:
        """Return the body with which one service passes the question on to the next."""
        people = {"attendees": self.attendees or None, "optional_attendees": self.optional_attendees}
        asked: dict[str, Any] = {"min_attendees": self.quorum or None, "repeat": self.repeat, "booking": self.booking}
        asked |= {"pools": [pool._asdict() for pool in self.pools] or None, "buffer": self.buffer or None}
        asked |= self.window.to_parameters()
        asked = ({"event": self.event} if self.event else people) | asked
        return {name: value for name, value in asked.items() if value is not None}

    def settle(self, window: Window, **known: Any) -> "SettledQuestion":
        """Return the question with the window of its answer, and what else is known by then."""
        known |= {"window": window}
        return SettledQuestion(**vars(self) | known)

    def settle_event(self, event: Mapping[str, Any]) -> "SettledQuestion":
        """Return the question with what user-service knows about the event: its window, people and quorum."""
        known = {name: event[name] for name in _KNOWN_OF_EVENT}
        return self.settle(_read_window(event["window"]), quorum=event["min_attendees"], **known)


@dataclass(frozen=True)
class SettledQuestion(Question):
    """A question whose people and window are known. `title` and `duration` are those of the event."""

    window: Window
    title: str = ""
    duration: int = 0

    def find_pools(self, people: AttendeeIndex) -> int:
        return people.bits(email for pool in self.pools for email in pool.attendees)

    def list_quorums(self, people: AttendeeIndex, must: Sequence[str] = ()) -> list[Quorum]:
        """Return who has to come: those who `must`, and so many of the attendees and of each pool."""
        pools = [Pool(self.attendees, self.quorum), *self.pools]
        quorums = [Quorum(people.bits(pool.attendees), pool.min_attendees) for pool in pools]
        return [Quorum(people.bits(must), len(must)), *quorums] if must else quorums

    def represent(self) -> dict[str, Any]:
        group: dict[str, Any] = {"event": self.event} if self.event else {}
        group["attendees"] = self.attendees
        more = {"optional_attendees": self.optional_attendees, "pools": [pool._asdict() for pool in self.pools]}
        more |= {"buffer": self.buffer, "booking": self.booking}
        return group | {name: value for name, value in more.items() if value} | self.window.to_parameters()

    def represent_interval(self, start: int, end: int) -> dict[str, Any]:
        """Return the minutes from `start` to `end` in the time zone of the answer."""
        zone = self.window.zone
        return {
            "start": format_rfc3339(start, zone),
            "end": format_rfc3339(end, zone),
            "day": weekday_name(start, zone),
        }

    def represent_attendance(self, people: AttendeeIndex, present: int) -> dict[str, Any]:
        """Return who is available and who is missing or, with names=false, only how many are available."""
        counts: dict[str, Any] = {"available_count": present.bit_count()}
        if self.names:
            counts["available"] = people.names(present)
            counts["missing"] = people.names(people.everyone & ~present)
        return counts

    def represent_reason(
        self, people: AttendeeIndex, reason: EmptyReason | None, calendars: GroupSyncStatus | None
    ) -> dict[str, Any]:
        """Return why there is no time, if so, and how complete the busy time behind the answer is."""
        answer: dict[str, Any] = {"empty_reason": reason and reason.code}
        if reason and reason.longest_minutes is not None:
            answer["longest_minutes"] = reason.longest_minutes
        elif reason:
            answer["blockers_count"] = reason.blockers.bit_count()
            if self.names:
                answer |= {"blockers": people.names(reason.blockers), "because": dict(sorted(reason.because.items()))}
        return answer | {"calendars": calendars and calendars.represent(self.window.zone, has_names=self.names)}


@dataclass(frozen=True, slots=True)
class CommonTime:
    """The segments, in order, at which enough of `people` are available; without any, the reason.

    `calendars` is None without calendars. `preferred` are segments of the same people without the times that suit them
    only if needed; None if there are no such times. `names` has the names of small groups by email. `zones` has
    the people of each time zone, for series. `timeline` says who is available throughout the window, and `hours` when
    an event may take place; both stay in availability-service.
    """

    question: SettledQuestion
    people: AttendeeIndex
    segments: list[Segment]
    empty_reason: EmptyReason | None
    calendars: GroupSyncStatus | None
    preferred: list[Segment] | None = None
    names: Mapping[str, str] = field(default_factory=dict)
    zones: Mapping[ZoneInfo, int] = field(default_factory=dict)
    must: Sequence[str] = ()  # whatever the quorum is
    timeline: Sequence[Segment] = ()
    hours: Sequence[tuple[int, int]] | None = None


def encode_common_time(common_time: CommonTime) -> dict[str, Any]:
    """Return the JSON that `decode_common_time` reads."""
    question, reason = common_time.question, common_time.empty_reason
    window = [question.window.start, question.window.end, question.window.zone.key]
    answer: dict[str, Any] = {
        "people": common_time.people.emails,
        "segments": encode_segments(common_time.segments),
        "empty_reason": None,
        "calendars": None,
        "window": window,
    }
    if reason:
        blockers = format(reason.blockers, "x")
        answer["empty_reason"] = {"code": reason.code, "blockers": blockers, "because": reason.because}
    if common_time.calendars:
        answer |= common_time.calendars.encode()
    if common_time.names:
        answer["names"] = common_time.names
    if question.event:
        known = {name: getattr(question, name) for name in _KNOWN_OF_EVENT}
        answer["event"] = known | {"window": window, "min_attendees": question.quorum}
    if question.repeat:
        answer["zones"] = {zone.key: format(members, "x") for zone, members in common_time.zones.items()}
        answer["must"] = common_time.must
    if common_time.preferred is not None:
        answer["gladly"] = encode_segments(common_time.preferred)
    return answer


def encode_segments(segments: list[Segment]) -> list[tuple[int, int, str]]:
    """Return the start, the end, and the people as a hexadecimal number, of each segment."""
    return [(segment.start, segment.end, format(segment.present, "x")) for segment in segments]


def decode_common_time(answer: dict[str, Any], question: Question) -> CommonTime:
    """Read the answer to a question. Raise AttributeError, KeyError, TypeError or ValueError for another document."""
    if question.event:
        settled = question.settle_event(answer["event"])
    elif "window" in answer:
        settled = question.settle(_read_window(answer["window"]))
    else:  # the first releases always answer in UTC
        settled = question.settle(question.window.resolve(timezones.get_timezone(timezones.DEFAULT_TIMEZONE)))
    reason = answer["empty_reason"]
    return CommonTime(
        question=settled,
        people=AttendeeIndex(tuple(answer["people"])),
        segments=_read_segments(answer["segments"]),
        empty_reason=reason
        and EmptyReason(reason["code"], int(reason["blockers"], 16), because=reason.get("because", {})),
        calendars=GroupSyncStatus.decode(answer) if answer.get("calendars") else None,
        preferred=_read_segments(answer["gladly"]) if "gladly" in answer else None,
        names=answer.get("names", {}),
        zones={timezones.get_timezone(name): int(members, 16) for name, members in answer.get("zones", {}).items()},
        must=answer.get("must", []),
    )


def _read_window(window: tuple[int, int, str]) -> Window:
    start, end, zone = window
    return Window(start, end, timezones.get_timezone(zone))


def _read_segments(segments: list[tuple[int, int, str]]) -> list[Segment]:
    return [Segment(start, end, int(present, 16)) for start, end, present in segments]
