"""Settings of mail about events and bookings."""

from common import env

# The mail server that sends invitations, and their sender. Without one, W2Meet sends no mail.
MAIL_URL = env.mail_server("MAIL_URL")
MAIL_FROM = env.string("MAIL_FROM", "")
