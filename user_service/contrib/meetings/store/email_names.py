"""Hide the emails that old page bookings have as names. The next update of an event saves the result."""

import re
from dataclasses import replace

from common.domain.group import name_sort_key
from user_service.contrib.meetings.identifiers import choose_unique_name, normalize_name
from user_service.contrib.meetings.models import Event, EventAggregate, Participant
from user_service.models import decode_user
from user_service.store import users


def replace_email_names(aggregate: EventAggregate) -> EventAggregate:
    """Replace emails that serve as attendee names in a page booking, also in its title.

    A stored booking can have an attendee's email in place of a name that was taken. Anyone with the link sees these
    names, and the title, which lists them by default.
    """
    if not aggregate.event.page_booking:
        return aggregate
    affected = {name: attendee for name, attendee in aggregate.participants.items() if _is_named_by_email(attendee)}
    if not affected:
        return aggregate

    event, participants = aggregate.event, dict(aggregate.participants)
    records = users.get_records([attendee.email for attendee in affected.values()])
    for (stored_name, attendee), record in zip(affected.items(), records, strict=True):
        if record is None:  # the user was just deleted
            continue
        del participants[stored_name]
        taken_names = [*participants, *map(normalize_name, event.withdrawn_names)]
        name = choose_unique_name(decode_user(attendee.email, record).name, taken_names)
        participants[normalize_name(name)] = replace(attendee, name=name)
        title_parts = re.split(rf"(?<!\S){re.escape(attendee.name)}(?=[ ,]|$)", event.title)
        event = replace(event, title=name.join(title_parts))
    participants = {name: participants[name] for name in sorted(participants, key=name_sort_key)}
    return replace(aggregate, event=event, participants=participants)


def may_have_email_names(event: Event) -> bool:
    """Return whether `replace_email_names` might change the title, for which it needs the participants."""
    return event.page_booking is not None and "@" in event.title


def _is_named_by_email(attendee: Participant) -> bool:
    name = re.sub(r"^\d+ ", "", attendee.name)  # if the email was taken too, it got a number in front
    # A name has no slashes and a maximum length, so it may be only the start of the email.
    return "@" in name and attendee.email.replace("/", " ").startswith(name)
