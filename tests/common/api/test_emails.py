"""Emails are validated and normalized, so that each address has one canonical form."""

import time
import unicodedata

import idna
import pytest
from hypothesis import example, given
from hypothesis import strategies as st
from rest_framework.exceptions import ValidationError

from common.api.emails import EMAIL_MAX_LENGTH, normalize_email, parse_email, parse_stored_email
from common.api.fields import EmailListField
from common.exceptions import flatten_errors


def get_rejection(text: str) -> tuple[str, str]:
    """Check that a text is rejected, and return the code and the message of the error."""
    with pytest.raises(ValidationError) as exc_info:
        parse_email(text)
    [exc] = flatten_errors(exc_info.value.detail)
    return exc["code"], exc["message"]


@pytest.mark.parametrize(
    "text",
    [
        "a@exämple.org",
        "A@EXÄMPLE.ORG",
        " a@exämple.org\n",
        "a@exa\u0308mple.org",
        "a@xn--exmple-cua.org",
        "a@XN--EXMPLE-CUA.org",
        "a@ｅｘäｍｐｌｅ．ｏｒｇ",
        "a@exämple。org",
        "a@exämple｡org",
        "a@𝐞𝐱ä𝐦𝐩𝐥𝐞.org",
    ],
)
def test_all_spellings_of_an_email_are_normalized(text: str) -> None:
    assert parse_email(text) == "a@exämple.org"


@pytest.mark.parametrize(
    ("text", "email"),
    [
        ("Ann@Example.ORG", "ann@example.org"),
        ("a@J\u030c.org", "a@ǰ.org"),
        ("a@faß.de", "a@faß.de"),
        ("a@xn--fa-hia.de", "a@faß.de"),
        ("a@نامه\u200cای.com", "a@نامه\u200cای.com"),
        ("a@r3---sn.exämple.org", "a@r3---sn.exämple.org"),
        ("a@localhost", "a@localhost"),
        ("a@[IPv6:::1]", None),
        ("a@[::1]", "a@[::1]"),
    ],
)
def test_domain_may_be_ascii_or_idna_2008(text: str, email: str | None) -> None:
    if email is None:
        get_rejection(text)
    else:
        assert parse_email(text) == email


@pytest.mark.parametrize(
    "local",
    ["ſue", "ı", "\u212aay", "ａ", "ä", "аnn", "a\u200b", "\u202ea", "\u00ada", "a\ufeff", '"a\u0007"', "a\x7f"],
)
def test_local_part_must_be_visible_ascii(local: str) -> None:
    assert get_rejection(f"{local}@example.org") == (
        "invalid",
        "Use only ASCII letters, digits and signs before the @.",
    )


@pytest.mark.parametrize(
    "domain",
    [
        "exa\u200bmple.org",
        "exa\u200cmple.org",
        "exa\u200dmple.org",
        "exa\u2060mple.org",
        "exa\u00admple.org",
        "\ufeffexample.org",
        "\u202eexample.org",
        "exa\u2066mple.org",
        "example\u034f.org",
        "exämple.o\u180erg",
        "\u115fexample.org",
        "xn--example-lu2d.org",
        "xn--a.org",
        "xn--.org",
        "i❤.ws",
        "ا1a.org",
        "\ud800.org",
        "exam_plé.org",
    ],
)
def test_invalid_domain_is_rejected_with_the_reason(domain: str) -> None:
    code, message = get_rejection(f"a@{domain}")

    assert code == "invalid"
    assert message.startswith("Invalid domain after the @ (IDNA 2008): ")
    assert len(message) < 400


@pytest.mark.parametrize(
    "text", ["", "a", "@", "a@", "@example.org", "a@ü", "a@ü.de.", "a@ü..de", "a@-ü.de", "a@example.1"]
)
def test_malformed_email_is_rejected(text: str) -> None:
    assert get_rejection(text)[0] == "invalid"


def test_length_limit_applies_to_the_longest_spelling() -> None:
    longest = f"{'a' * 64}@{'b' * 60}.{'c' * 60}.{'d' * 59}.example"
    assert parse_email(longest) == longest
    assert get_rejection(longest + "s")[0] == "max_length"
    assert get_rejection("a" * 65 + "@example.org") == ("invalid", "Use at most 64 characters before the @.")
    domain = ".".join(["ü" * 55] * 4) + ".de"
    ascii_domain = idna.encode(domain).decode()
    assert get_rejection(f"{'a' * 10}@{ascii_domain}") == get_rejection(f"{'a' * 10}@{domain}")
    assert get_rejection(f"a@{'﷽' * 250}.de")[0] == "max_length"


@pytest.mark.parametrize("email", ["ann@i♥u.example", "ann@☃.example", "ann@xn--a.example", f"{'a' * 70}@example.org"])
def test_addresses_of_earlier_versions_are_looked_up_but_not_stored_again(email: str) -> None:
    get_rejection(email)

    assert parse_stored_email(f" {email.upper()}") == normalize_email(email) == email
    assert EmailListField().run_validation(["ann@example.org", email]) == sorted(["ann@example.org", email])


@pytest.mark.parametrize("text", ["", "nope", "\u212aay@example.org", "a@exa\u200bmple.org", "a b@example.org"])
def test_text_that_is_not_an_email_cannot_be_looked_up(text: str) -> None:
    with pytest.raises(ValidationError):
        parse_stored_email(text)

    assert normalize_email(text) == text


_FRAGMENTS = st.sampled_from(
    [
        "a",
        "B",
        "@",
        ".",
        "-",
        "xn--",
        "xn--exmple-cua",
        "ä",
        "Ä",
        "ß",
        "ς",
        "İ",
        "ｅ",
        "。",
        "\u0308",
        "\u030c",
        "\u200b",
        "\u200d",
        "\u202e",
        "ا",
        "१",
        "क",
        "्",
        '"',
        "\\",
        " ",
        "[",
        "1",
        "org",
        "ŉ",
        "ǰ",
        "㎒",
        "﷽",
        "𝐞",
        "\ud800",
    ]
)
_LETTERS = st.text(st.characters(categories=["Ll", "Lo", "Mn", "Nd"]), min_size=1, max_size=8)


def a_label(label: str) -> str:
    return "xn--" + label.encode("punycode").decode()


_DOMAINS = st.lists(_LETTERS | _LETTERS.map(a_label) | _LETTERS.map(str.upper), min_size=1, max_size=3).map(
    lambda labels: "a@" + ".".join([*labels, "org"])
)


@given(
    _DOMAINS
    | st.lists(_FRAGMENTS, max_size=20).map("".join)
    | _FRAGMENTS.map(lambda fragment: f"a@b{fragment}.org")
    | st.text()
)
@example('"a@b"﹫example.org')
def test_any_text_is_normalized_or_raises_a_validation_error(text: str) -> None:
    try:
        email = parse_email(text)
    except ValidationError:
        assert normalize_email(normalize_email(text)) == normalize_email(text)
        return
    assert parse_email(email) == normalize_email(email) == email
    local, _, domain = email.rpartition("@")
    assert local.isascii()
    assert domain == unicodedata.normalize("NFC", domain) == domain.lower()
    assert len(email) <= EMAIL_MAX_LENGTH
    if not domain.startswith("["):
        ascii_domain = ".".join(
            label if label.isascii() else idna.alabel(label).decode() for label in domain.split(".")
        )
        assert parse_email(f"{local}@{ascii_domain}") == parse_email(f"{local}@{ascii_domain.upper()}") == email


@pytest.mark.parametrize("fragment", ["\u0300\u0316", "ﷺ", "ü.", "xn--tda.", "@", "a"])
def test_text_of_two_megabytes_is_rejected_quickly(fragment: str) -> None:
    text = "a@" + fragment * (2_000_000 // len(fragment))

    started_at = time.process_time()
    assert get_rejection(text)[0] == "max_length"
    assert time.process_time() - started_at < 10
