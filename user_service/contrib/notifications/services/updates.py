"""Build the notifications other than invitations: response counts, declines and new dates. Each is sent once."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from typing import NamedTuple

from django.utils import timezone
from django.utils.translation import gettext, ngettext, override

from common.domain import timezones
from common.web.formatting import format_day
from user_service.contrib.events.formatting import format_absences, get_upcoming_dates
from user_service.contrib.events.identifiers import hash_key
from user_service.contrib.events.links import build_event_url
from user_service.contrib.events.models import EventAggregate, EventKind, EventState, compute_expiry
from user_service.contrib.events.services.availability import get_unconfirmed_names
from user_service.contrib.notifications.models import Notification, NotificationKey, NotificationKind, Notifications


class Update(NamedTuple):
    """The content of a notification to one recipient. See `Notification` for `is_accepted` and `absences`."""

    key: NotificationKey
    language: str
    lines: list[str]
    is_accepted: bool = False
    absences: frozenset[tuple[str, str]] | None = None


def build_updates(log: Notifications, aggregate: EventAggregate) -> Iterator[tuple[NotificationKey, Notification]]:
    """Yield a new notification for each update, or the logged one if the recipient has already been told."""
    event = aggregate.event
    now = timezone.now()
    expiry_minute = compute_expiry(event, aggregate.changed_at) // 60
    event_url = build_event_url(event)
    updates = [
        *_get_response_count_updates(log, aggregate),
        *_get_attendance_updates(log, aggregate, now),
        *_get_new_dates_updates(aggregate, now),
    ]
    for update in updates:
        notification = log.get(update.key)
        if notification is None or _has_changed(update, notification):
            notification = Notification(
                uid=event.id,
                end=expiry_minute,
                title=event.title,
                sequence=aggregate.sequence,
                language=update.language,
                text="\n".join(update.lines),
                link=event_url,
                is_accepted=update.is_accepted,
                absences=update.absences,
            )
        yield update.key, notification


def get_organizer_languages(aggregate: EventAggregate) -> dict[str, str]:
    """Return the language of each address at which the organizer gets notifications."""
    event = aggregate.event
    if event.kind is EventKind.API_BOOKING:
        return {}
    languages = dict(event.subscribers)
    for participant in aggregate.participants.values():
        if participant.notification_email and event.is_organized_by(participant):
            languages[participant.notification_email] = participant.language
    return languages


def _has_changed(update: Update, logged: Notification) -> bool:
    """Return whether an update reports something that the logged notification did not.

    Texts are only compared as a last resort, because they also vary with the language and the release.
    """
    if update.key.kind is NotificationKind.RESPONSE_COUNT:
        return False
    if update.key.kind is NotificationKind.WITHDRAWAL:
        return update.is_accepted != logged.is_accepted
    if logged.absences is not None:
        return update.absences != logged.absences
    return not set(update.lines) <= set(logged.text.splitlines())


def _get_response_count_updates(log: Notifications, aggregate: EventAggregate) -> Iterator[Update]:
    for email, count in aggregate.event.response_thresholds.items():
        key = NotificationKey(NotificationKind.RESPONSE_COUNT, email, str(count))
        # A logged notification stays, so that it is not repeated if the count drops and rises again.
        if len(aggregate.participants) >= count or key in log:
            language = aggregate.recipients[email]
            with override(language):
                text = ngettext("%(count)s person has answered", "%(count)s people have answered", count)
            yield Update(key, language, [text % {"count": count}])


def _get_attendance_updates(log: Notifications, aggregate: EventAggregate, now: datetime) -> list[Update]:
    """Tell organizers who has declined the scheduled meeting or some of its dates, and who has undone that."""
    updates: list[Update] = []
    if aggregate.event.slot:
        for email, language in get_organizer_languages(aggregate).items():
            with override(language):
                updates += _get_withdrawal_updates(log, aggregate, email, language)
                updates += _get_absence_updates(log, aggregate, email, language, now)
                updates += _get_deletion_updates(aggregate, email, language)
    return updates


def _get_withdrawal_updates(
    log: Notifications, aggregate: EventAggregate, email: str, language: str
) -> Iterator[Update]:
    event = aggregate.event
    # A participant who attends and is still in this list was invited again by the organizer, which is not an undo.
    declined_names = {participant.name for participant in event.declined_participants}
    for name in event.withdrawn_names:
        key = NotificationKey(NotificationKind.WITHDRAWAL, email, name)
        if not aggregate.get_participant(name):
            yield Update(key, language, [gettext("Can’t come any more:") + f" {name}"])
        elif key in log and name not in declined_names:
            yield Update(key, language, [gettext("Can come after all: %(name)s") % {"name": name}], is_accepted=True)


def _get_deletion_updates(aggregate: EventAggregate, email: str, language: str) -> Iterator[Update]:
    """Report each deleted attendee without their name, which must not stay in the delivery log."""
    if count := aggregate.event.deleted_attendees:
        key = NotificationKey(NotificationKind.WITHDRAWAL, email, f"/{count}")  # no name contains a slash
        text = gettext("An attendee or a room was deleted, and is no longer part of this meeting.")
        yield Update(key, language, [text])


def _get_absence_updates(
    log: Notifications, aggregate: EventAggregate, email: str, language: str, now: datetime
) -> Iterator[Update]:
    """Report all absences whenever one is added or undone. The organizer's own ones update their invitation."""
    event = aggregate.event
    key = NotificationKey(NotificationKind.ABSENCES, email)
    logged = log.get(key)
    reported = logged.absences if logged and logged.absences else frozenset()
    others = {name: other for name, other in aggregate.participants.items() if other.notification_email != email}
    tz = timezones.get_timezone(event.timezone)
    dates = [day for day in get_upcoming_dates(event, tz, now, language) if day.has_meeting]
    starts = {day.isoformat(): start for day, (start, _) in event.all_occurrences.items()}

    absences = set()
    undone_lines = []
    for name, participant in others.items():
        declined_dates = {day.isoformat() for day in participant.absences}
        for day in dates:
            # The digest includes the start, so an absence that ends because the date has moved is not an undo.
            digest = hash_key(f"{name} {starts[day.value]}")
            if day.value in declined_dates:
                absences.add((day.value, digest))
            elif (day.value, digest) in reported:
                undone_lines.append(
                    gettext("Can come after all: %(name)s") % {"name": f"{participant.name}, {day.label}"}
                )

    if undone_lines or absences - reported:
        lines = [*undone_lines, *format_absences(replace(aggregate, participants=others), tz, now, language)]
        yield Update(key, language, lines, absences=frozenset(absences))
    elif logged and (absences or not logged.is_sent):
        # Nothing is new. Keep the logged notification, so that it is neither repeated nor dropped before it is sent.
        yield Update(key, language, [], absences=logged.absences)


def _get_new_dates_updates(aggregate: EventAggregate, now: datetime) -> Iterator[Update]:
    event = aggregate.event
    if event.state(now) is not EventState.OPEN:
        return
    for name in get_unconfirmed_names(aggregate, now):
        participant = aggregate.participants[name]
        if not participant.notification_email:
            continue
        seen_hours, _ = participant.resolve_seen_hours(event)
        with override(participant.language):
            text = gettext("There are new days or hours. Until you answer for them, you count as not free then.")
            new_days = [format_day(day, participant.language) for day in event.dates if str(day) not in seen_hours]
        key = NotificationKey(NotificationKind.NEW_DATES, participant.notification_email, participant.name)
        yield Update(key, participant.language, [text, *new_days])
