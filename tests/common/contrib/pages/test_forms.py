"""The availability query form, and its lists of email addresses."""

from collections.abc import Iterator
from datetime import UTC, date, datetime
from urllib.parse import quote

import pytest
import time_machine
from django.http import QueryDict
from hypothesis import example, given
from hypothesis import strategies as st

from common.contrib.pages.fields import split_addresses
from common.contrib.pages.queries import AvailabilityQueryForm
from tests.support.scheduling.reference_model import minute
from tests.support.users.factories import emails

NOW = datetime(2026, 11, 26, 9, 30, tzinfo=UTC)
ANN, BOB, CARL = "ann@example.org", "bob@example.org", "carl@example.org"

INVALID_WINDOW = (
    "The last day can’t be in the past or before the first day, and at most 92 days after it, or 366 if you meet "
    "regularly."
)


@pytest.fixture(autouse=True)
def _now() -> Iterator[None]:
    with time_machine.travel(NOW, tick=False):
        yield


def build_form(query: str) -> AvailabilityQueryForm:
    return AvailabilityQueryForm.from_query(QueryDict(query))


def get_errors(query: str) -> dict[str, list[str]]:
    return {name: list(map(str, messages)) for name, messages in build_form(query).errors.items()}


@pytest.mark.parametrize(
    "text",
    [
        f"{ANN},{BOB}",
        f"{ANN};{BOB}",
        f"{ANN} {BOB}",
        f"{ANN}\t{BOB}",
        f"\u202a{ANN}\u202c \u200b{BOB}",
        f"{ANN}\r\n{BOB}\r\n",
        f" , {ANN} ;; ,\n{BOB}; ",
        f"Ann Albers <{ANN}>, Bob <{BOB}>",
        f"Ann Albers <{ANN}> Bob <{BOB}>",
        f"<{ANN}><{BOB}>",
        f'"Albers, Ann" <{ANN}>, "Berg; Bob" <{BOB}>',
        f"Albers, Ann <{ANN}>; Berg, Bob <{BOB}>",
        f"\"{ANN}\" <{ANN}>; '{BOB}' <{BOB}>",
        f"'{ANN}'; \"{BOB}\"",
        f"{ANN} (Ann Albers), {BOB} (Bob)",
        f"{ANN}<mailto:{ANN}> mailto:{BOB}",
        f"J. R. Ånn-Élise O'Neill < {ANN} > {BOB}",
        f"<{ANN}, {BOB}",
        f'Ann "the first <{ANN}>, {BOB}',
    ],
)
def test_address_lists_are_parsed_in_all_common_formats(text: str) -> None:
    assert sorted(set(split_addresses(text))) == [ANN, BOB]

    form = build_form(f"attendees={quote(text)}")
    assert form.is_valid()
    assert form.query.attendees == [ANN, BOB]


EMAILS = st.sampled_from(
    [ANN, BOB, CARL, "o'neill+x@example.org", "a/b%c@xn--bcher-kva.example", '"a,b;c"@example.org']
)
NAMES = st.sampled_from(["Ann", "Ann Albers", "Ånn-Élise O'Neill", "J. R.", '"Albers, Ann; the <first>"', '"a@b"', ""])
SEPARATORS = st.sampled_from([",", ";", "\n", "\r\n", " ", "\t", ", ", " ; ", ",\n", "\n\n", ";;"])


@st.composite
def address_lists(draw: st.DrawFn) -> tuple[list[str], str]:
    """Draw some emails, and a text that lists them."""
    emails = draw(st.lists(EMAILS, max_size=6))
    text = draw(st.sampled_from(["", " ", "\n"]))
    for email in emails:
        bare = st.sampled_from([email, f"mailto:{email}", f"{email} (Ann, at work)"])
        entry = draw(st.one_of(bare, st.builds("{} <{}>".format, NAMES, st.just(email))))
        text += entry + draw(SEPARATORS)
    return emails, text


@given(address_lists())
@example(([ANN, '"a,b;c"@example.org', ANN], f'{ANN},"a,b;c"@example.org,Ann <{ANN}>'))
def test_any_combination_of_formats_yields_the_addresses(address_list: tuple[list[str], str]) -> None:
    emails, text = address_list

    assert split_addresses(text) == emails


@given(st.text(alphabet="a@.,; \n\t<>()\"':mailto", max_size=60))
def test_addresses_are_never_empty(text: str) -> None:
    assert all(split_addresses(text))


@pytest.mark.long
def test_text_of_more_than_two_mebibytes_is_rejected() -> None:
    text = '<"(' * (2**21 // 3)
    assert split_addresses(text)
    params = QueryDict(mutable=True)
    params["attendees"] = "a" * (2**21 + 1)
    assert AvailabilityQueryForm(params).errors["attendees"] == ["That is too much text. Name fewer people."]


def test_first_visit_shows_a_form_without_errors() -> None:
    first = build_form("")

    assert not first.is_bound
    assert "data-own-zone" in first.as_p()


def test_query_without_attendees_fills_in_the_form() -> None:
    form = build_form(f"optional_attendees={ANN}&optional_attendees={BOB}&end=2026-12-05&timezone=Europe/Berlin")

    assert not form.is_bound
    assert form["optional_attendees"].value() == f"{ANN}\n{BOB}"
    assert form["last_day"].value() == "2026-12-04"
    assert "data-own-zone" not in form.as_p()


def test_empty_list_of_attendees_is_an_error() -> None:
    assert get_errors("attendees= ,") == {"attendees": ["Enter at least one email address."]}


@pytest.mark.parametrize("names", [f"attendees={BOB}&attendees={ANN}", f"attendees={BOB},{ANN}%0A{BOB.upper()}"])
def test_attendees_may_be_repeated_parameters_or_one_text(names: str) -> None:
    form = build_form(f"{names}&optional_attendees={CARL}, {ANN}&min_attendees=1&timezone=Europe/Berlin")

    assert form.is_valid()
    assert form.query.attendees == [ANN, BOB]
    assert form.query.optional_attendees == [CARL]
    assert form.query.quorum == 1
    assert form.to_query_dict() == QueryDict(
        f"attendees={ANN}&attendees={BOB}&optional_attendees={CARL}&min_attendees=1&timezone=Europe/Berlin"
    )


def test_days_follow_the_time_zone_and_include_the_last_one() -> None:
    form = build_form(f"attendees={ANN}&start=2026-11-27&last_day=2026-11-28&timezone=Europe/Berlin")

    assert form.is_valid()
    assert form.query.window.start == minute("2026-11-27T00:00+01:00")
    assert form.query.window.end == minute("2026-11-29T00:00+01:00")
    assert form.to_query_dict()["end"] == "2026-11-29"


def test_empty_days_mean_the_default_window_and_the_rest_of_its_last_day() -> None:
    form = build_form(f"attendees={ANN}&start=&last_day=&min_attendees=&timezone=UTC")

    assert form.is_valid()
    assert form.query.window.start == minute("2026-11-26T10:00Z")
    assert form.query.window.end == minute("2026-12-04T00:00Z")
    assert form.to_query_dict() == QueryDict(f"attendees={ANN}&timezone=UTC")


def test_times_in_the_query_are_kept_and_shown_as_days() -> None:
    window = "start=2026-11-27T09:30:00%2B01:00&end=2026-11-29T00:00:00%2B01:00"
    form = build_form(f"attendees={ANN}&{window}&timezone=Europe/Berlin")

    assert form.is_valid()
    assert form.query.window.start == minute("2026-11-27T09:30+01:00")
    assert form.query.window.end == minute("2026-11-29T00:00+01:00")
    assert 'value="2026-11-27"' in str(form["start"])
    assert 'value="2026-11-28"' in str(form["last_day"])
    assert form.to_query_dict() == QueryDict(f"attendees={ANN}&{window}&timezone=Europe/Berlin")


@given(st.dates(date(2026, 11, 27), date(2026, 12, 27)), st.integers(0, 60))
def test_query_of_a_form_yields_the_same_query(start: date, days: int) -> None:
    first = build_form(
        f"attendees={BOB} Ann <{ANN}>&start={start}&last_day={date.fromordinal(start.toordinal() + days)}"
    )
    assert first.is_valid()

    second = AvailabilityQueryForm.from_query(first.to_query_dict())

    assert second.is_valid()
    assert second.query == first.query
    assert second.to_query_dict() == first.to_query_dict()


def test_query_keeps_2000_attendees() -> None:
    form = build_form(f"attendees={','.join(emails(2000))}")
    assert form.is_valid()

    reparsed = build_form(form.to_query_dict().urlencode())

    assert reparsed.is_valid()
    assert reparsed.query == form.query


def test_invalid_address_is_reported_and_its_field_has_the_focus() -> None:
    form = build_form(f"attendees={ANN}, bobexample.org, carl@&timezone=UTC")

    assert form.errors == {
        "attendees": ["“bobexample.org” is not an email address.", "“carl@” is not an email address."]
    }
    assert "autofocus" in str(form["attendees"])
    assert "bobexample.org, carl@</textarea>" in str(form["attendees"])


def test_only_some_of_many_invalid_addresses_are_listed() -> None:
    many = ",".join(f"{name}{'x' * 80}" for name in "abcdefgh")

    messages = get_errors(f"attendees={many}")["attendees"]

    assert len(messages) == 6
    assert messages[0] == f"“a{'x' * 59}…” is not an email address."
    assert messages[-1] == "3 more are not either."
    assert get_errors("attendees=a,b,c,d,e,f")["attendees"][-1] == "1 more is not either."


@pytest.mark.parametrize(("length", "shown"), [(59, "x" * 59), (60, "x" * 60), (61, f"{'x' * 60}…")])
def test_invalid_address_is_truncated_only_beyond_60_characters(length: int, shown: str) -> None:
    assert get_errors(f"attendees={'x' * length}") == {"attendees": [f"“{shown}” is not an email address."]}


@pytest.mark.parametrize(
    ("query", "field", "message"),
    [
        ("start=2026-12-05&last_day=2026-12-04", "last_day", INVALID_WINDOW),
        ("last_day=2026-11-25", "last_day", INVALID_WINDOW),
        ("start=2026-12-05&last_day=2027-12-05", "last_day", INVALID_WINDOW),
        ("last_day=9999-12-31", "last_day", "No later than the year 2100."),
        ("last_day=tomorrow", "last_day", "Enter a valid date."),
        ("end=tomorrow", "last_day", "Enter a valid date."),
        ("start=0001-01-01", "start", "A window lies between the years 1970 and 2100."),
        ("min_attendees=two", "min_attendees", "Enter a whole number."),
        ("min_attendees=0", "min_attendees", "Ensure this value is greater than or equal to 1."),
        ("min_attendees=2", "min_attendees", "There is only 1 attendee."),
        ("optional_attendees=bob", "optional_attendees", "“bob” is not an email address."),
    ],
)
def test_errors_are_shown_at_their_fields(query: str, field: str, message: str) -> None:
    assert get_errors(f"attendees={ANN}&{query}") == {field: [message]}


def test_error_about_an_unknown_time_zone_suggests_a_name() -> None:
    (message,) = get_errors(f"attendees={ANN}&timezone=Europe/Berln")["timezone"]

    assert message.endswith("Did you mean 'Europe/Berlin'?")
