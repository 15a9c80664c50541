"""Filters that format dates, times and help texts, such as `{{ start|day:language }}`."""

import re

from django import template
from django.utils.html import escape, format_html_join
from django.utils.safestring import SafeString, mark_safe

from common.api.fields import format_help_text
from common.web.formatting import format_day, format_hour, format_time_of_day
from common.web.i18n import translate_message

register = template.Library()
register.filter("day", format_day)
register.filter("time_of_day", format_time_of_day)
register.filter("hour", format_hour)
register.filter("field_help", format_help_text)
register.filter("translated", translate_message)


@register.filter
def inline_code(text: str) -> SafeString:
    """Render text in backticks as `<code>`."""
    return mark_safe(re.sub("`([^`]*)`", r"<code>\1</code>", escape(text)))  # noqa: S308  the text is escaped


@register.filter
def phrases(text: str) -> SafeString:
    """Wrap the date and the times of a meeting in separate spans, so that a line only breaks between them."""
    parts = (part.strip() for part in re.split(r"(\d+:\d\d[^,]*,?)", text))
    return format_html_join(" ", '<span class="phrase">{}</span>', ((part,) for part in parts if part))
