"""What people are to know about meetings and do not know yet, and the mails about it.

They have invitations for calendars (iMIP, RFC 6047).
"""

import time
from collections.abc import Iterator, Mapping, Sequence
from email.message import EmailMessage
from email.policy import EmailPolicy
from email.utils import format_datetime, parseaddr
from functools import cache, partial
from typing import Any

import orjson
from cryptography.fernet import InvalidToken
from django.conf import settings
from django.utils import timezone
from django.utils.translation import gettext, ngettext, override
from icalendar import vCalAddress

from common import ical
from common.api.emails import to_ascii_email
from common.api.exceptions import UnknownEvent
from common.domain import timezones
from common.domain.timezones import EPOCH, MINUTE, to_local
from common.web.formatting import format_day, format_slot
from user_service.contrib.calendars.crypto import get_fernet
from user_service.contrib.events.bridges import find_notice, write_meeting
from user_service.contrib.events.formatting import (
    format_absences,
    format_schedule,
    format_series_exceptions,
    format_truncated_list,
)
from user_service.contrib.events.links import build_event_url
from user_service.contrib.events.models import OPEN, EventAggregate, compute_expiry, move_slot
from user_service.contrib.events.notice import Notice
from user_service.contrib.events.services.availability import get_conflicts, get_unconfirmed_names
from user_service.models import decode_user
from user_service.store import users

MOST_REFUSALS = 55  # the last attempt is after four days (RFC 5321, section 4.5.4.1)
MOST_REFUSED_QUESTIONS = 5  # people mistype addresses
_UNSUBSCRIBE = "List-Unsubscribe"


def find_changes(told: Mapping[str, Notice], record: EventAggregate | None) -> dict[str, Notice]:
    """Return what people do not know yet, by name in the store, and the questions there. Skip meetings that are over.

    What `is_sent` already is to be forgotten: there is nothing to cancel.
    """
    now, changes = int(time.time()), {}
    wanted = {name: notice for name, notice in told.items() if "@" not in name}
    if record:
        wanted |= _find_words(told, record)
        wanted |= _find_invitations(told, record) if record.event.slot else ()
    for name in sorted({*told, *wanted}):
        before, notice = told.get(name), wanted.get(name)
        if before and (notice is None or notice.uid != before.uid):  # canceled, or booked anew under the same id
            notice = before
            if not before.is_canceled:
                notice = before._replace(is_canceled=True, known=before.last_known, news="", refusals=0, retry_at=0)
                notice = notice._replace(sequence=max(before.sequence + 1, record.revision if record else 0), at=now)
            notice = notice._replace(is_sent=not before.is_known)
        elif notice is None or notice.is_sent:
            continue
        is_refused = notice.refusals >= (MOST_REFUSALS if "@" in name else MOST_REFUSED_QUESTIONS)
        is_over = is_refused or max(notice.until, before.until if before else 0) * 60 <= now
        if notice.is_sent or not is_over or "@" not in name:
            changes[name] = notice._replace(is_sent=notice.is_sent or is_over)
    return changes


def _find_invitations(told: Mapping[str, Notice], record: EventAggregate) -> Iterator[tuple[str, Notice]]:
    """Yield the agreed time as each person is to know it: by the clock of their answer, on the dates when they come."""
    event, write = record.event, cache(partial(write_time, record))
    coming = [meeting for meeting in event.meetings if EPOCH + meeting[1] * MINUTE > timezone.now()]
    find_absent = cache(partial(get_conflicts, record, record.answers, coming))
    emails = [*record.invited, *(each.email for each in record.answers.values() if each.email)]
    found = zip(emails, users.get_records(emails), strict=True)
    zones = {email: decode_user(email, stored).timezone for email, stored in found if stored}
    # A booking may have no time zone: then it is that of the first user with one.
    usual = [event.timezone, *(zones.values() if event.uid else ())]
    default = next((zone for zone in usual if zone != timezones.DEFAULT_TIMEZONE), timezones.DEFAULT_TIMEZONE)
    for email, language in record.invited.items():
        is_organizer = event.uid is None and email in event.invited
        own = {
            k: a
            for k, a in record.answers.items()
            if a.notification_email == email or (is_organizer and a.key == event.key)
        }
        attended = event.without_dates(set.intersection(*({*each.absences} for each in own.values())) if own else ())
        if not attended.slot:
            continue
        notice, before = find_notice(record._replace(event=attended)), told.get(email)
        known = before and before.last_known
        if before and not before.is_canceled and (before.uid, before.facts) == (notice.uid, notice.facts):
            notice = before
        elif known == notice.facts:  # a slip that was taken back
            notice = notice._replace(is_sent=True)
        else:
            clocks = (zones.get(each.email, each.timezone) for each in own.values())  # with an `email`, the user's
            zone = next(clocks, None) or zones.get(email, default)
            notice = notice._replace(
                language=language,
                text=write(zone, language),
                known=known,
                news=_describe_changes(known, notice, write(zone, language), zone, language) if known else "",
                is_known=bool(before and before.is_known),
                # Nobody has asked the people of a booking, but for the person who books.
                is_coming=any(each.key == event.key for each in own.values())
                if event.buffer is not None
                else any(not {*find_absent().get(name, ())} & {*attended.meetings} for name in own),
            )
        yield email, notice


def write_time(record: EventAggregate, timezone_name: str, language: str) -> str:
    """Return the agreed time in words, such as `Tue 8 Jan, 12:00 to 13:00 (Europe/Berlin)`."""
    event, end = record.event, f" ({timezone_name})"
    if event.slot and event.all_day_date(event.slot):  # a whole day is the same date everywhere
        timezone_name, end = event.timezone, ""
    values = event, timezones.get_timezone(timezone_name), timezone.now(), language
    with override(language):
        return "\n".join([f"{format_schedule(*values)}{end}", *format_series_exceptions(*values)])


def _describe_changes(known: Sequence[Any], notice: Notice, text: str, timezone_name: str, language: str) -> str:
    """Return what is new since a person was told, one thing in each line. `text` has the agreed time."""
    (start, end, title, place, series), lines = known, []
    before, after = (each[2] if each else [at] for at, each in ((start, series), (notice.start, notice.series)))
    now, zone = (timezone.now() - EPOCH) // MINUTE, timezones.get_timezone(notice.day_in or timezone_name)
    with override(language):
        changes = (gettext("Not on %(days)s"), before, after), (gettext("Also on %(days)s"), after, before)
        for change, starts, others in changes:
            if days := [format_day(to_local(at, zone), language) for at in starts if at > now and at not in others]:
                lines.append(change % {"days": format_truncated_list(days)})
        if not {*before} & {*after} or end - start != notice.end - notice.start:
            moved = move_slot((start, end), next((at for at in before if at > now), start), zone)
            time, *_ = text.splitlines()
            old = format_slot(moved, zone, language)
            lines = [gettext("New time: %(time)s") % {"time": time}, gettext("Until now: %(time)s") % {"time": old}]
        if place != notice.place:
            lines.append(gettext("New place: %(place)s") % {"place": notice.place or "–"})
        if title != notice.title:
            lines.append(gettext("New title: %(title)s") % {"title": notice.title})
    return "\n".join(lines)


def _find_words(told: Mapping[str, Notice], record: EventAggregate) -> Iterator[tuple[str, Notice]]:
    """Yield what else people hear of once: enough answers, who cannot come any more, and new days to answer for."""
    event, answers, now = record.event, record.answers.values(), timezone.now()
    end, link = compute_expiry(event, record.changed_at) // 60, build_event_url(event)

    def write(name: str, language: str, *lines: str) -> tuple[str, Notice]:
        before = told.get(name)
        is_known = before and {*lines} <= {*before.text.splitlines()}
        notice = Notice(event.id, 0, end, event.title, sequence=record.revision, language=language, link=link)
        return name, before if before and is_known else notice._replace(text="\n".join(lines))

    for email, count in event.waiting.items():
        if len(answers) >= count or f"{email} {count}" in told:
            with override(language := record.invited[email]):
                text = ngettext("%(count)s person has answered", "%(count)s people have answered", count)
            yield write(f"{email} {count}", language, text % {"count": count})
    own = {
        each.notification_email: each.language for each in answers if each.notification_email and each.key == event.key
    }
    for email, language in {**event.invited, **own}.items() if event.slot and event.uid is None else ():
        with override(language):
            left = gettext("Can’t come any more:")
            absences = format_absences(record, timezones.get_timezone(event.timezone), now, language)
        yield from (
            write(f"{email} -{name}", language, f"{left} {name}") for name in event.left if not record.find(name)
        )
        yield from [write(f"{email} -", language, *absences)] if absences else ()
    unconfirmed = get_unconfirmed_names(record, now) if event.state(now) == OPEN else ()
    for answer in (record.answers[name] for name in unconfirmed if record.answers[name].notification_email):
        seen, _ = answer.resolve_seen_hours(event)
        with override(answer.language):
            text = gettext("There are new days or hours. Until you answer for them, you count as not free then.")
            days = [format_day(day, answer.language) for day in event.dates if str(day) not in seen]
        yield write(f"{answer.notification_email} +{answer.name}", answer.language, text, *days)


def write_message(event_id: str, name: str, notice: Notice) -> EmailMessage:
    """Return the mail for one person. It names no other recipient, and always has the same Message-ID."""
    email = name.partition(" ")[0] if "@" in name else str(read_token(name, event_id)[0])
    sender = parseaddr(settings.MAIL_FROM)[1]
    message = EmailMessage(_Policy(linesep="\r\n", cte_type="7bit"))  # not every server takes 8 bits
    message["From"], message["To"] = settings.MAIL_FROM, to_ascii_email(email)
    message["Date"] = format_datetime(timezone.now())
    message["Message-ID"] = f"<{identify(event_id, name, notice)}@{sender.rpartition('@')[2]}>"
    message["Auto-Submitted"] = "auto-generated"
    title = " ".join(notice.title.split())
    text = "\n".join(filter(None, [notice.news and f"{notice.news}\n", notice.text, notice.place, notice.link]))
    end = ""
    with override(notice.language):
        if notice.is_canceled and notice.start:
            title = gettext("Canceled: %(title)s") % {"title": title}
        elif notice.news:
            title = gettext("Changed: %(title)s") % {"title": title}
        if notice.link:
            link = f"{notice.link}/mail?stop={write_token(f'stop {event_id}', email)}"
            is_held = notice.start and not notice.is_canceled
            end = gettext("Can’t come, or no more mail?") if is_held else gettext("No more mail about this event?")
            end = f"\n\n{end} {link}"
            message[_UNSUBSCRIBE] = f"<{link}>"
            message[f"{_UNSUBSCRIBE}-Post"] = f"{_UNSUBSCRIBE}=One-Click"  # RFC 8058
    message["Subject"] = title
    message.set_content(f"{text}{end}")
    if notice.start:
        _add_calendar(message, notice._replace(link=text), to_ascii_email(email))
    return message


def _add_calendar(message: EmailMessage, notice: Notice, email: str) -> None:
    """Add the meeting. Its description is the text: Outlook shows only that.

    Outlook needs the calendar as an alternative to the text, with the method in both places. Other programs look at
    attachments only. MAIL_FROM is the organizer, because calendars accept changes from no other sender. Nobody reads
    there what people would answer in their calendar, so it does not ask them (RSVP).
    """
    method, calendar = "CANCEL" if notice.is_canceled else "REQUEST", write_meeting(notice)
    [component] = calendar.events
    name, sender = parseaddr(settings.MAIL_FROM)
    answer = {"ROLE": "REQ-PARTICIPANT", "PARTSTAT": "ACCEPTED" if notice.is_coming else "NEEDS-ACTION"}
    component.add("ORGANIZER", vCalAddress(ical.mailto(sender)), parameters={"CN": name} if name else {})
    component.add("ATTENDEE", vCalAddress(ical.mailto(email)), parameters=answer)
    calendar.add("METHOD", method)
    content = calendar.to_ical()
    message.add_alternative(content.decode(), subtype="calendar", params={"method": method})
    message.add_attachment(content, maintype="application", subtype="ics", filename="invite.ics")


def identify(event_id: str, name: str, notice: Notice) -> str:
    """Return the part of the Message-ID before the @. It is always the same for the same mail."""
    return ical.build_uid(event_id, name, notice.uid, str(notice.sequence), str(notice.is_canceled))


class _Policy(EmailPolicy):
    """Keeps the URL in List-Unsubscribe as it is. Python would encode a long one, and break the link."""

    def fold_binary(self, name: str, value: str) -> bytes:
        return f"{name}: {value}\r\n".encode() if name == _UNSUBSCRIBE else super().fold_binary(name, value)


def write_token(event_id: str, *content: Any) -> str:
    """Return a text for links that only we can make and read."""
    return get_fernet().encrypt(orjson.dumps([event_id, *content])).decode()


def read_token(token: str, event_id: str) -> list[Any]:
    """Return the content of such a text. Raise UnknownEvent if it belongs to another event, or is incomplete."""
    try:
        content: list[Any] = orjson.loads(get_fernet().decrypt(token))
    except (InvalidToken, ValueError):
        content = [""]
    if content[0] != event_id:
        raise UnknownEvent
    return content[1:]
