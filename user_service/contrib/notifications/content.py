"""What an email says, in the active language. Its plain text, its HTML and its calendar entry show the same content."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from django.utils.translation import gettext

from common.web.formatting import join_words
from user_service.contrib.notifications.formatting import format_attendees
from user_service.contrib.notifications.models import (
    CancellationReason,
    Notification,
    NotificationKey,
    NotificationKind,
    Roster,
)


class Link(NamedTuple):
    """A URL, and the words that introduce it."""

    label: str
    url: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Content:
    """The parts of an email, in the order in which it shows them. Empty parts are omitted.

    Attributes:
        headline: The news, if that is not the time of the meeting, such as which dates of a series were declined. The
            HTML then emphasizes it instead of `time`.
        summary: Why the recipient gets the email.
        is_update: The first line of `summary` says what has changed, and is emphasized.
        time_label: A heading for `time` in the HTML.
        time: The time of the meeting, followed by one line for each exception of a series.
        next_slot: The beginning of `time`, without the recurrence and the time zone.
        is_time_void: Whether the recipient no longer has a meeting at that time.
        is_brief: The recipient knows the meeting, so the HTML omits `place`, `facts` and `description`, and all
            but the first button.
        facts: Pairs of a label and a text, such as the names of the attendees.
        buttons: The main action, then the others.
        button_note: A hint in small print, below the buttons.
        fallback: A link in small print, below the buttons.
        unsubscribe_url: The recipient's personal link. A button may have it too.
    """

    subject: str
    title: str
    headline: str = ""
    summary: str = ""
    is_update: bool = False
    time_label: str = ""
    time: str = ""
    next_slot: str = ""
    is_time_void: bool = False
    previous_time: str = ""
    place: str | None = None
    is_brief: bool = False
    facts: Sequence[tuple[str, str]] = ()
    description: str = ""
    buttons: Sequence[Link] = ()
    button_note: str = ""
    fallback: Link | None = None
    footnote: str = ""
    unsubscribe_url: str = ""

    @property
    def time_lines(self) -> list[str]:
        """The lines of `time`, with `next_slot` on a line of its own."""
        rest = self.time.removeprefix(self.next_slot).lstrip(", ")
        return [line for line in (self.next_slot, *rest.splitlines()) if line]

    def format_text(self) -> str:
        """Return the plain text of the email."""
        links = self._list_links()
        if self.unsubscribe_url:
            links.append(Link(gettext("Unsubscribe"), self.unsubscribe_url))
        return _join("\n\n", self._format_body(), _format_links(links), self.button_note, self.footnote)

    def format_calendar_description(self) -> str:
        """Return the description of the calendar entry. Outlook shows it instead of the email's body.

        It has the link to decline, because a "No" in the recipient's calendar reaches nobody.
        """
        return _join("\n\n", self._format_body(), _format_links(self._list_links()))

    def _list_links(self) -> list[Link]:
        return [*self.buttons, self.fallback] if self.fallback else list(self.buttons)

    def _format_body(self) -> str:
        previous_time = self.previous_time and gettext("Previously: %(time)s") % {"time": self.previous_time}
        facts = [f"{label}: {text}" for label, text in self.facts]
        news = _join("\n", self.headline, self.summary)
        return _join("\n\n", news, _join("\n", self.time, previous_time, self.place, *facts), self.description)


def build_content(key: NotificationKey, notification: Notification, roster: Roster, personal_url: str) -> Content:
    """Return the content for one recipient. `personal_url` is empty if the event has no page."""
    if notification.is_invitation:
        return _build_invitation(key.recipient, notification, roster, personal_url)

    content = Content(
        subject=notification.subject or notification.title,
        title=notification.title,
        summary=_join("\n", notification.text, notification.postscript),
        time=notification.meeting_time,
        next_slot=notification.next_slot,
        unsubscribe_url=personal_url,
    )
    if notification.button_label:
        summary, url, footnote = notification.text.split("\n\n")
        return replace(content, summary=summary, buttons=[Link(notification.button_label, url)], footnote=footnote)
    if not notification.link:  # an opt-in email that an earlier release has queued
        return content
    return _add_activity(content, key, notification, roster)


def _add_activity(content: Content, key: NotificationKey, notification: Notification, roster: Roster) -> Content:
    """Complete an email about activity in an event, such as a decline."""
    if key.kind is NotificationKind.NEW_DATES:
        summary, *days = notification.text.splitlines()
        dates = join_words(days) if days else ""
        button = Link(gettext("Mark when you’re free"), notification.link)
        return replace(content, summary=summary, time_label=gettext("New times on"), time=dates, buttons=[button])
    headline, _, explanation = content.summary.partition("\n")
    attendees = format_attendees(roster)
    if key.kind is NotificationKind.RESPONSE_COUNT:
        return replace(
            content,
            headline=headline,
            summary=explanation,
            time_label=gettext("Days in the poll"),
            facts=[(gettext("Answers from"), attendees)] if attendees else [],
            buttons=[Link(gettext("View answers"), notification.link)],
        )
    buttons = [Link(gettext("View meeting"), notification.link)]
    if key.kind is NotificationKind.ABSENCES:
        return replace(content, headline=content.summary, summary="", time_label=gettext("The series"), buttons=buttons)
    label = gettext("Attendees") if notification.is_attending else gettext("Remaining attendees")
    facts = [(label, attendees)] if attendees and key.kind is NotificationKind.WITHDRAWAL else []
    return replace(content, is_update=True, facts=facts, buttons=buttons)


def _build_invitation(recipient: str, invitation: Notification, roster: Roster, personal_url: str) -> Content:
    """Return an invitation, an update or a cancellation."""
    is_organizer = recipient in roster.organizer_emails
    summary = _format_summary(invitation, "" if is_organizer else roster.organizer_name, is_organizer=is_organizer)
    buttons = _build_buttons(invitation, personal_url, is_organizer=is_organizer)
    has_personal_button = any(button.url == personal_url for button in buttons)
    has_decline_button = has_personal_button and not (invitation.is_canceled or invitation.is_about_single_dates)
    decline_note = gettext(
        "Can’t come? Use this email’s Decline link. A “No” in your calendar doesn’t reach the organizer."
    )
    warning = gettext("Don’t forward this email: anyone with the link can answer for you.")
    content = Content(
        subject=_format_subject(invitation),
        title=invitation.title,
        summary=_join("\n", summary, invitation.postscript),
        is_update=bool(invitation.change_summary or invitation.previous_time) or invitation.is_canceled,
        time_label=gettext("Next date") if invitation.recurrence and not invitation.is_canceled else "",
        time=invitation.text,
        next_slot=invitation.next_slot,
        is_time_void=invitation.is_canceled,
        previous_time=invitation.previous_time,
        place=invitation.place,
        buttons=buttons,
        button_note=decline_note if has_decline_button else "",
        footnote=warning if has_personal_button else "",
        unsubscribe_url=personal_url,
    )
    if invitation.cancellation_reason is CancellationReason.UNINVITED and roster.organizer_name:
        return replace(content, facts=[(gettext("Organizer"), roster.organizer_name)])
    if invitation.is_canceled:
        return content
    if invitation.moved_slot:
        content = _with_moved_date(content, invitation)
    elif invitation.is_about_single_dates:
        headline, _, explanation = invitation.change_summary.partition("\n\n")
        content = replace(
            content,
            headline=headline,
            summary=_join("\n", explanation or gettext("The other dates stay as they are."), invitation.postscript),
            is_update=False,
            is_brief=True,
            time_label=gettext("The series"),
            previous_time="",
        )
    people = [
        (gettext("Organizer"), roster.organizer_name),
        (gettext("Contact"), invitation.reply_to),
        (gettext("Attendees"), format_attendees(roster)),
    ]
    facts = [(label, names) for label, names in people if names]
    return replace(content, facts=facts, description=invitation.description)


def _with_moved_date(content: Content, invitation: Notification) -> Content:
    """Show the new time of a date instead of the time of its series.

    The calendar file of this email can only remove the old time, so a link offers the new one too.
    """
    if invitation.moved_link:
        explanation = gettext("You get a separate invitation for the new time.")
        fallback = Link(gettext("Invitation missing? Add the new time"), f"{invitation.moved_link}/calendar")
    else:
        explanation, fallback = gettext("The moved date takes place without you."), None
    news = gettext("One date has moved. The other dates are unchanged.")
    return replace(
        content,
        summary=_join("\n", news, explanation, invitation.postscript),
        time_label="",
        time=f"{invitation.moved_slot} ({invitation.moved_timezone})",
        next_slot=invitation.moved_slot,
        is_brief=True,
        fallback=fallback,
    )


def _build_buttons(invitation: Notification, personal_url: str, *, is_organizer: bool) -> list[Link]:
    if not personal_url:
        return []
    if invitation.cancellation_reason in (CancellationReason.DECLINED, CancellationReason.MOVED):
        return [Link(gettext("I can come after all"), personal_url)]
    if invitation.is_canceled:
        return []
    if is_organizer:  # they cannot decline, and they reschedule or cancel on the event's page
        return [Link(gettext("View meeting"), invitation.link)]
    decline_label = gettext("Decline dates") if invitation.recurrence else gettext("Decline")
    return [Link(_get_view_label(invitation), personal_url), Link(decline_label, personal_url)]


def _get_view_label(invitation: Notification) -> str:
    if invitation.subject:
        return gettext("View or undo")
    return gettext("View series") if invitation.is_about_single_dates else gettext("View meeting")


def _format_subject(invitation: Notification) -> str:
    if invitation.cancellation_reason is CancellationReason.DECLINED:
        subject = gettext("Declined: %(title)s")
    elif invitation.cancellation_reason is CancellationReason.UNINVITED:
        subject = gettext("No longer invited: %(title)s")
    elif invitation.is_canceled:
        subject = gettext("Canceled: %(title)s")
    elif invitation.subject:
        return invitation.subject
    elif invitation.is_about_single_dates:
        subject = gettext("Series updated: %(title)s")
    elif invitation.change_summary:
        subject = gettext("Changed: %(title)s")
    elif invitation.previous_time:
        subject = gettext("Moved: %(title)s")
    else:
        return invitation.title
    return subject % {"title": invitation.title}


def _format_summary(invitation: Notification, organizer_name: str, *, is_organizer: bool) -> str:
    personal_reasons = {
        CancellationReason.DECLINED: _join(
            "\n", gettext("You declined this meeting."), gettext("The organizer sees that you can’t come.")
        ),
        CancellationReason.MOVED: gettext("This meeting has a new time, and takes place without you."),
        CancellationReason.UNINVITED: gettext("You are no longer invited to this meeting."),
    }
    if invitation.cancellation_reason in personal_reasons:
        return personal_reasons[invitation.cancellation_reason]
    if invitation.is_canceled and organizer_name:
        return gettext("%(name)s canceled this meeting.") % {"name": organizer_name}
    if invitation.is_canceled:
        return gettext("This meeting was canceled.")
    return invitation.change_summary or _format_first_summary(invitation, organizer_name, is_organizer=is_organizer)


def _format_first_summary(invitation: Notification, organizer_name: str, *, is_organizer: bool) -> str:
    if invitation.previous_time:
        return gettext("This date of the series has a new time. The other dates stay.")
    if is_organizer:
        return gettext("Your meeting is scheduled.")
    if organizer_name:
        return gettext("%(name)s invites you to this meeting.") % {"name": organizer_name}
    return gettext("This meeting is scheduled.") if invitation.link else gettext("You’re invited to this meeting.")


def _format_links(links: Sequence[Link]) -> str:
    """Return one line for each URL, such as `View meeting / Decline: https://...`."""
    labels_by_url: dict[str, list[str]] = {}
    for label, url in links:
        labels_by_url.setdefault(url, []).append(label)
    return "\n".join(f"{' / '.join(labels)}: {url}" for url, labels in labels_by_url.items())


def _join(separator: str, *parts: str | None) -> str:
    return separator.join(filter(None, parts))
