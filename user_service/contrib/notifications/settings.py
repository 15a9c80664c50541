"""Settings for outgoing email."""

from common.config import env

# The SMTP server and the sender address. Without MAIL_URL, W2Meet sends no email.
MAIL_URL = env.mail_server("MAIL_URL")
MAIL_FROM = env.string("MAIL_FROM", "")
