"""Build email messages. Invitations include a calendar object (iMIP, RFC 6047)."""

from dataclasses import replace
from email.header import Header
from email.message import EmailMessage
from email.policy import EmailPolicy
from email.utils import format_datetime, parseaddr

from django.conf import settings
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.translation import gettext, override
from icalendar import vCalAddress

from common import ical
from common.api.emails import to_ascii_email
from user_service.contrib.events.ical import build_meeting_calendar
from user_service.contrib.notifications import tokens
from user_service.contrib.notifications.formatting import format_attendees
from user_service.contrib.notifications.models import CancellationReason, Notification, NotificationKey, Roster

_VERBATIM_HEADERS = ("To", "Reply-To", "List-Unsubscribe")


class _Policy(EmailPolicy):
    """Stores the headers that contain users' text or links without parsing them.

    The default policy decodes encoded words (RFC 2047) in a new value, which lets a title inject a line break. It also
    encodes a long URL, which breaks the link.
    """

    def header_store_parse(self, name: str, value: str) -> tuple[str, str]:
        if name == "Subject":
            charset = "us-ascii" if value.isascii() and "=?" not in value else "utf-8"
            return name, Header(value, charset, header_name=name).encode()
        if name in _VERBATIM_HEADERS and value.isprintable():
            return name, value
        return super().header_store_parse(name, value)


_POLICY = _Policy(linesep="\r\n", cte_type="7bit", refold_source="none")  # not every server accepts 8 bits


def build_message(event_id: str, key: NotificationKey, notification: Notification, roster: Roster) -> EmailMessage:
    """Return the email for one recipient. It reveals no other person's address, except `roster.reply_to`."""
    _, sender = parseaddr(settings.MAIL_FROM)
    _, _, sender_domain = sender.rpartition("@")
    address = get_address(event_id, key)

    message = EmailMessage(_POLICY)
    message["From"] = settings.MAIL_FROM
    message["To"] = address
    message["Date"] = format_datetime(timezone.now())
    message["Message-ID"] = f"<{compute_message_id(event_id, key, notification)}@{sender_domain}>"
    message["Auto-Submitted"] = "auto-generated"

    unsubscribe_url = ""
    if notification.link:
        unsubscribe_url = build_unsubscribe_url(event_id, notification.link, key.recipient)
        message["List-Unsubscribe"] = f"<{unsubscribe_url}>"
        message["List-Unsubscribe-Post"] = "List-Unsubscribe=One-Click"  # RFC 8058

    with override(notification.language):
        message["Subject"] = _build_subject(notification)
        if notification.is_invitation:
            _set_invitation(message, key.recipient, notification, roster, unsubscribe_url)
        else:
            body = "\n".join(line for line in (notification.text, notification.link) if line)
            message.set_content(_with_footer(body, gettext("No more mail about this event?"), unsubscribe_url))
    return message


def get_address(event_id: str, key: NotificationKey) -> str:
    """Return the recipient's address as SMTP servers expect it."""
    return to_ascii_email(tokens.parse_recipient(event_id, key.recipient) if key.is_opt_in else key.recipient)


def compute_message_id(event_id: str, key: NotificationKey, notification: Notification) -> str:
    """Return the local part of the Message-ID. It is deterministic, so that a repeated email can be recognized."""
    return ical.build_uid(
        event_id, key.encode(), notification.uid, str(notification.sequence), str(notification.is_canceled)
    )


def build_unsubscribe_url(event_id: str, event_url: str, email: str) -> str:
    return f"{event_url}/mail?stop={tokens.make_unsubscribe_token(event_id, email)}"


def _build_subject(notification: Notification) -> str:
    title = " ".join(notification.title.split())
    if notification.cancellation_reason is CancellationReason.DECLINED:
        return gettext("Declined: %(title)s") % {"title": title}
    if notification.is_invitation and notification.is_canceled:
        return gettext("Canceled: %(title)s") % {"title": title}
    if notification.change_summary:
        return gettext("Changed: %(title)s") % {"title": title}
    return title


def _set_invitation(
    message: EmailMessage, recipient: str, notification: Notification, roster: Roster, unsubscribe_url: str
) -> None:
    """Add the plain text, the HTML and the calendar of an invitation, an update or a cancellation."""
    is_organizer = recipient in roster.organizer_emails
    if roster.reply_to and not is_organizer and (reply_to := to_ascii_email(roster.reply_to)).isascii():
        message["Reply-To"] = reply_to

    summary = _build_summary(notification, "" if is_organizer else roster.organizer_name)
    people = []
    if not notification.is_canceled:
        people = [(gettext("Organizer"), roster.organizer_name), (gettext("Attendees"), format_attendees(roster))]
        people = [(label, names) for label, names in people if names]
    lines = [
        f"{summary}\n" if summary else "",
        notification.text,
        notification.place,
        *(f"{label}: {names}" for label, names in people),
        notification.link,
    ]
    body = "\n".join(line for line in lines if line)

    has_declined = notification.cancellation_reason is CancellationReason.DECLINED
    can_decline = not (notification.is_canceled or is_organizer)
    if has_declined:
        prompt = gettext("Can you come after all?")
    elif can_decline:
        prompt = gettext("Can’t come, or no more mail?")
    else:
        prompt = gettext("No more mail about this event?")
    message.set_content(_with_footer(body, prompt, unsubscribe_url))

    context = {
        "notification": notification,
        "summary": summary,
        "people": people,
        "has_declined": has_declined,
        "can_decline": can_decline,
        "unsubscribe_url": unsubscribe_url,
    }
    message.add_alternative(render_to_string("notifications/invitation.html", context), subtype="html")
    # Without the footer: anyone who sees the calendar entry could use its link.
    _attach_calendar(message, notification, description=body, attendee=to_ascii_email(recipient))


def _build_summary(notification: Notification, organizer_name: str) -> str:
    """Return the first lines of an invitation: why the recipient gets it."""
    if notification.cancellation_reason is CancellationReason.DECLINED:
        return gettext("You declined this meeting.")
    if notification.cancellation_reason is CancellationReason.UNINVITED:
        return gettext("You are no longer invited to this meeting.")
    if notification.is_canceled and organizer_name:
        return gettext("%(name)s canceled this meeting.") % {"name": organizer_name}
    if notification.is_canceled:
        return gettext("This meeting was canceled.")
    if notification.change_summary or not organizer_name:
        return notification.change_summary
    return gettext("%(name)s invites you to this meeting.") % {"name": organizer_name}


def _with_footer(body: str, prompt: str, unsubscribe_url: str) -> str:
    return f"{body}\n\n{prompt} {unsubscribe_url}" if unsubscribe_url else body


def _attach_calendar(message: EmailMessage, notification: Notification, *, description: str, attendee: str) -> None:
    """Add the meeting both as an alternative part and as an attachment.

    Outlook needs the alternative part, with the method in its content type too, and shows only the description instead
    of the body. Other clients only look at attachments. MAIL_FROM is the organizer, because calendars accept updates
    from no other sender. Nobody reads that mailbox, so the invitation requests no RSVP.
    """
    method = "CANCEL" if notification.is_canceled else "REQUEST"
    status = "ACCEPTED" if notification.is_attending else "NEEDS-ACTION"
    sender_name, sender = parseaddr(settings.MAIL_FROM)

    calendar = build_meeting_calendar(replace(notification, description=description))
    calendar.add("METHOD", method)
    [vevent] = calendar.events
    vevent.add("ORGANIZER", vCalAddress(ical.mailto(sender)), {"CN": sender_name} if sender_name else {})
    vevent.add("ATTENDEE", vCalAddress(ical.mailto(attendee)), {"ROLE": "REQ-PARTICIPANT", "PARTSTAT": status})

    content = calendar.to_ical()
    message.add_alternative(content.decode(), subtype="calendar", params={"method": method})
    message.add_attachment(content, maintype="application", subtype="ics", filename="invite.ics")
