"""Times, dates and descriptions of fields in templates: `{{ start|day:language }}`, by the `language` of the page."""

import re

from django import template
from django.utils.html import escape, format_html_join
from django.utils.safestring import SafeString, mark_safe

from common.api.serializers import describe
from common.pages.words import translate, write_day, write_hour, write_time

register = template.Library()
register.filter("day", write_day)
register.filter("time_of_day", write_time)
register.filter("hour", write_hour)
register.filter(describe)
register.filter("translated", translate)


@register.filter
def ticks(text: str) -> SafeString:
    """Set names in backticks as code."""
    return mark_safe(re.sub("`([^`]*)`", r"<code>\1</code>", escape(text)))  # noqa: S308  escaped before


@register.filter
def phrases(text: str) -> SafeString:
    """Let a line break before and after the hours of a meeting, and not within its date or its hours."""
    parts = (part.strip() for part in re.split(r"(\d+:\d\d[^,]*,?)", text))
    return format_html_join(" ", '<span class="phrase">{}</span>', ((part,) for part in parts if part))
