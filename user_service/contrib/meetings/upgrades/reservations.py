"""Restore the reservations that release 1.8 has released after a rollback."""

from collections.abc import Collection, Sequence
from contextlib import suppress
from datetime import date, datetime
from functools import partial
from typing import Any

from django.utils import timezone

from common.clock import current_minute
from common.exceptions import UnknownEvent
from user_service.contrib.calendars import store as calendar_store
from user_service.contrib.meetings import store
from user_service.contrib.meetings.exceptions import NotFree
from user_service.contrib.meetings.models import EventAggregate, Slot, change_rules, decode_reservations
from user_service.contrib.meetings.models.change_rules import Gains, IfBusy
from user_service.contrib.meetings.services.changes import change_meeting
from user_service.models import User


def recheck_moved_dates(page: Sequence[User], **kwargs: Any) -> None:
    """Reserve the moved dates again that an earlier release has released, for the series of one page of users.

    Their time may have been taken since. A busy attendee then misses the date, and a busy organizer cancels it.
    """
    calendars = calendar_store.get_reservations_calendars([user.email for user in page if user.sync_status])
    event_ids = {
        each.event_id for calendar in calendars.values() for each in decode_reservations(calendar.reservations)
    }
    for event in store.get_events(sorted(event_ids)):
        for day, moved in event.moved_dates.items():
            if moved.slot[1] > current_minute():
                with suppress(UnknownEvent):
                    _recheck_date(store.get(event.id), day, moved.slot)


def _recheck_date(series: EventAggregate, day: date, slot: Slot) -> None:
    event_id = series.event.id
    attendees = [participant for participant in series.user_participants if day not in participant.absences]
    calendars = calendar_store.get_reservations_calendars([attendee.email for attendee in attendees])
    reserved_emails = {
        email
        for email, calendar in calendars.items()
        for each in decode_reservations(calendar.reservations)
        if each.event_id == event_id and slot in (each.slot, series.event.shift_slot(each.slot))
    }
    names = {attendee.name for attendee in attendees if attendee.email not in reserved_emails}
    while names:
        try:
            change_meeting(event_id, lambda same: same, IfBusy.REJECT, get_gains=partial(_get_gains, names, slot))
        except NotFree as exc:
            busy_names = set(exc.extra["people"])
            change_meeting(event_id, partial(_give_up_date, day, busy_names), IfBusy.BOOK)
            names -= busy_names
        else:
            return


def _get_gains(names: Collection[str], slot: Slot, old: EventAggregate, new: EventAggregate, now: datetime) -> Gains:
    gains = change_rules.get_gains(None, new, now, buffer=0)
    return {name: tuple(gain for gain in gains.get(name, ()) if gain.slot == slot) for name in names}


def _give_up_date(day: date, busy_names: Collection[str], series: EventAggregate) -> EventAggregate:
    """Decline a moved date for those who are busy, or cancel it if the organizer is."""
    busy = [participant for participant in series.participants.values() if participant.name in busy_names]
    if day in series.event.moved_dates and any(map(series.event.is_organized_by, busy)):
        return change_rules.reschedule(series, series.event.without_dates([day]), timezone.now())
    for participant in busy:
        series = change_rules.withdraw_from_date(series, participant.name, day)
    return series
