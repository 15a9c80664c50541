"""Filters that format dates, times and messages in the active language, such as `{{ start|day }}`."""

import re

from django import template
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString

from common.web.formatting import format_day, format_hour, format_time_of_day
from common.web.i18n import translate_message

register = template.Library()
register.filter("day", format_day)
register.filter("time_of_day", format_time_of_day)
register.filter("hour", format_hour)
register.filter("translated", translate_message)


@register.filter
def phrases(text: str, next_slot: str = "") -> SafeString:
    """Wrap the date and the times of a meeting in separate spans, so that a line only breaks between them.

    The text after `next_slot` says how a series goes on, and gets a span that is a line of its own.
    """
    before, _, recurrence = text.partition(f"{next_slot}, ") if next_slot else (text, "", "")
    if recurrence:
        html = '{}<span class="comma">,</span> <span class="recurrence">{}</span>'
        return format_html(html, phrases(before + next_slot), phrases(recurrence))
    parts = (part.strip() for part in re.split(r"(\d+:\d\d[^,]*,?)", text))
    return format_html_join(" ", '<span class="phrase">{}</span>', ((part,) for part in parts if part))


@register.filter
def unbroken_dates(text: str) -> str:
    """Put no-break spaces around the number in each date, such as `Mon 7 Jan`."""
    return re.sub(r" (\d{1,2}\.?) (?=[^\W\d])", "\N{NO-BREAK SPACE}\\1\N{NO-BREAK SPACE}", text)
