"""Language selection for pages, and translation of the API's English messages."""

import re
from collections.abc import Sequence
from functools import cache

import orjson
from django.conf import settings
from django.http import HttpRequest
from django.utils.formats import get_format
from django.utils.functional import lazy
from django.utils.translation import (
    get_language,
    get_language_from_request,
    get_supported_language_variant,
    gettext,
    override,
    to_locale,
)
from django.views.i18n import JSONCatalog

# The variants of English share one catalog, and differ only in the formats of dates and times.
BRITISH = "en-GB"
AMERICAN = "en-US"
AUSTRALIAN = "en-AU"
_ENGLISH_VARIANTS = {
    "en": AMERICAN,
    "en-us": AMERICAN,
    "en-ca": AMERICAN,
    "en-ph": AMERICAN,
    "en-au": AUSTRALIAN,
    "en-nz": AUSTRALIAN,
    "en-in": AUSTRALIAN,
}

# According to CLDR, the week starts on Sunday if a language tag is one of these languages without a region, or any
# language with one of these regions.
_SUNDAY_LANGUAGES = "af|am|as|bn|en|fil|gu|he|hi|id|is|ja|km|kn|ko|lo|ml|mr|my|ne|or|pa|pt|ta|te|th|ur|zu"
_SUNDAY_REGIONS = (
    "ag|as|bd|br|bs|bt|bw|bz|ca|co|dm|do|et|gt|gu|hk|hn|id|il|in|is|jm|jp|ke|kh|kr|la|mh|mm|mo|mt|mx|mz|ni|np|pa|pe|ph|"
    "pk|pr|pt|py|sa|sg|sv|th|tt|tw|um|us|ve|vi|ws|ye|za|zw"
)
_SUNDAY_LANGUAGE_TAG = re.compile(rf"({_SUNDAY_LANGUAGES}|[\w-]+-({_SUNDAY_REGIONS}))(?![\w-])", re.IGNORECASE)
_MAX_TRANSLATED_LENGTH = 10_000  # an error may quote a value of any length, and each sentence is tried on every pattern


def activate_language(request: HttpRequest) -> override:
    """Return a context manager that activates the browser's language, or else its variant of English."""
    language = get_language_from_request(request)
    return activate_english(request) if language == settings.LANGUAGE_CODE else override(language)


def activate_english(request: HttpRequest) -> override:
    """Return a context manager that activates the variant of English that matches the browser's preferred language."""
    preferred = request.headers.get("Accept-Language", "").partition(",")[0].partition(";")[0]
    return override(_ENGLISH_VARIANTS.get(preferred.strip().lower(), BRITISH))


def get_language_tag() -> str:
    """Return the active language as it is stored and shown, such as `de` or `en-US`. Plain English is `en-GB`."""
    language = get_language()
    if not language or language == settings.LANGUAGE_CODE:
        return BRITISH
    return to_locale(language).replace("_", "-")


def get_catalog_language() -> str:
    """Return the entry of `settings.LANGUAGES` for the active language: `en` for every variant of English."""
    return get_supported_language_variant(get_language() or settings.LANGUAGE_CODE)


def get_input_formats_lazy(*names: str) -> Sequence[str]:
    """Return `input_formats` for a form field, given the names of Django's format settings.

    All variants of English get the same formats. Otherwise `01/02/2030` in a link would be 1 February for some
    visitors and 2 January for others.
    """

    def get_formats() -> list[str]:
        return [pattern for name in names for pattern in get_format(name, get_catalog_language())]

    return lazy(get_formats, list)()


def week_starts_on_sunday(request: HttpRequest) -> bool:
    """Return whether the week starts on Sunday in the browser's preferred locale."""
    return bool(_SUNDAY_LANGUAGE_TAG.match(request.headers.get("Accept-Language", "")))


def translate_message(message: str) -> str:
    """Translate an English message whose values are already filled in, sentence by sentence.

    API errors, stored sync errors and the errors of other services are English text. Each sentence is looked up in the
    catalog, where a placeholder such as {a} matches any text. A sentence that the catalog lacks stays in English.
    """
    if len(message) > _MAX_TRANSLATED_LENGTH:
        return message
    sentences = re.split(r"(?<=\.) ", message)
    return " ".join(_translate_sentence(sentence) for sentence in sentences)


def _translate_sentence(sentence: str) -> str:
    for msgid, pattern in _compile_message_patterns(get_catalog_language()).items():
        if match := pattern.fullmatch(sentence):
            placeholders = re.findall(r"{(\w+)}", msgid)
            values = dict(zip(placeholders, match.groups(), strict=True))
            return gettext(msgid).format(**values)
    return gettext(sentence)


@cache
def _compile_message_patterns(language: str) -> dict[str, re.Pattern[str]]:
    """Return a pattern for each msgid with {placeholders}, the longest and thus most specific first.

    `language` must be the active language. It only serves as the cache key.
    """
    catalog = orjson.loads(JSONCatalog(domain="django").get(HttpRequest()).content)["catalog"]
    msgids = sorted((msgid for msgid in catalog if re.search(r"{\w+}", msgid)), key=len, reverse=True)
    return {msgid: _compile_message_pattern(msgid) for msgid in msgids}


def _compile_message_pattern(msgid: str) -> re.Pattern[str]:
    """Each value but the last ends at the first possible place. Backtracking would take too long on a user's text."""
    start, *separators, end = map(re.escape, re.split(r"{\w+}", msgid))
    inner_values = "".join(f"(?>(.*?){separator})" for separator in separators)
    return re.compile(f"{start}{inner_values}(.*){end}")
