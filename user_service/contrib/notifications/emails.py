"""Build email messages. Invitations include a calendar object (iMIP, RFC 6047)."""

from email.message import EmailMessage
from email.policy import EmailPolicy
from email.utils import format_datetime, parseaddr

from django.conf import settings
from django.utils import timezone
from django.utils.translation import gettext, override
from icalendar import vCalAddress

from common import ical
from common.api.emails import to_ascii_email
from user_service.contrib.events.ical import build_meeting_calendar
from user_service.contrib.notifications import tokens
from user_service.contrib.notifications.models import Notification, NotificationKey

_UNSUBSCRIBE_HEADER = "List-Unsubscribe"


class _UnfoldedLinkPolicy(EmailPolicy):
    """Leaves List-Unsubscribe unfolded. The default policy encodes a long URL, which breaks the link."""

    def fold_binary(self, name: str, value: str) -> bytes:
        if name == _UNSUBSCRIBE_HEADER:
            return f"{name}: {value}\r\n".encode()
        return super().fold_binary(name, value)


def build_message(event_id: str, key: NotificationKey, notification: Notification) -> EmailMessage:
    """Return the email for one recipient. It never reveals other recipients."""
    email = tokens.parse_recipient(event_id, key.recipient) if key.is_opt_in else key.recipient
    _, sender = parseaddr(settings.MAIL_FROM)
    _, _, sender_domain = sender.rpartition("@")

    message = EmailMessage(_UnfoldedLinkPolicy(linesep="\r\n", cte_type="7bit"))  # not every server accepts 8 bits
    message["From"] = settings.MAIL_FROM
    message["To"] = to_ascii_email(email)
    message["Date"] = format_datetime(timezone.now())
    message["Message-ID"] = f"<{compute_message_id(event_id, key, notification)}@{sender_domain}>"
    message["Auto-Submitted"] = "auto-generated"

    body = _build_body(notification)
    footer = ""
    with override(notification.language):
        if notification.link:
            unsubscribe_url = build_unsubscribe_url(event_id, notification.link, email)
            footer = f"\n\n{_get_unsubscribe_prompt(notification)} {unsubscribe_url}"
            message[_UNSUBSCRIBE_HEADER] = f"<{unsubscribe_url}>"
            message["List-Unsubscribe-Post"] = "List-Unsubscribe=One-Click"  # RFC 8058
        message["Subject"] = _build_subject(notification)
    message.set_content(body + footer)
    if notification.is_invitation:
        # Without the footer: anyone who sees the calendar entry could use its link.
        _attach_calendar(message, notification, description=body, attendee=to_ascii_email(email))
    return message


def compute_message_id(event_id: str, key: NotificationKey, notification: Notification) -> str:
    """Return the local part of the Message-ID. It is deterministic, so that a repeated email can be recognized."""
    return ical.build_uid(
        event_id, key.encode(), notification.uid, str(notification.sequence), str(notification.is_canceled)
    )


def build_unsubscribe_url(event_id: str, event_url: str, email: str) -> str:
    return f"{event_url}/mail?stop={tokens.make_unsubscribe_token(event_id, email)}"


def _build_subject(notification: Notification) -> str:
    title = " ".join(notification.title.split())
    if notification.is_invitation and notification.is_canceled:
        return gettext("Canceled: %(title)s") % {"title": title}
    if notification.change_summary:
        return gettext("Changed: %(title)s") % {"title": title}
    return title


def _build_body(notification: Notification) -> str:
    lines = [line for line in (notification.text, notification.place, notification.link) if line]
    if notification.change_summary:
        lines.insert(0, f"{notification.change_summary}\n")
    return "\n".join(lines)


def _get_unsubscribe_prompt(notification: Notification) -> str:
    if notification.is_invitation and not notification.is_canceled:
        return gettext("Can’t come, or no more mail?")
    return gettext("No more mail about this event?")


def _attach_calendar(message: EmailMessage, notification: Notification, *, description: str, attendee: str) -> None:
    """Add the meeting both as an alternative part and as an attachment.

    Outlook needs the alternative part, with the method in its content type too, and shows only the description instead
    of the body. Other clients only look at attachments. MAIL_FROM is the organizer, because calendars accept updates
    from no other sender. Nobody reads that mailbox, so the invitation requests no RSVP.
    """
    method = "CANCEL" if notification.is_canceled else "REQUEST"
    status = "ACCEPTED" if notification.is_accepted else "NEEDS-ACTION"
    sender_name, sender = parseaddr(settings.MAIL_FROM)

    calendar = build_meeting_calendar(notification.to_meeting(description))
    calendar.add("METHOD", method)
    [vevent] = calendar.events
    vevent.add("ORGANIZER", vCalAddress(ical.mailto(sender)), {"CN": sender_name} if sender_name else {})
    vevent.add("ATTENDEE", vCalAddress(ical.mailto(attendee)), {"ROLE": "REQ-PARTICIPANT", "PARTSTAT": status})

    content = calendar.to_ical()
    message.add_alternative(content.decode(), subtype="calendar", params={"method": method})
    message.add_attachment(content, maintype="application", subtype="ics", filename="invite.ics")
