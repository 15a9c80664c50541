"""Validation of bodies and query strings: strict, and the same for both."""

import json
import time

import pytest
from rest_framework.test import APIClient

from common.api.emails import MAX_EMAILS, normalize_email
from common.api.limits import MAX_BODY_BYTES
from common.api.parsers import MAX_DEPTH
from tests.support.api.problems import assert_problem, get_field_errors


def test_body_and_query_are_parsed_alike(client: APIClient) -> None:
    body = {"text": " a ", "number": 7, "truth": True, "emails": ["B@b.cd", " a@b.cd ", "b@B.cd"]}
    query = "text=+a+&number=7&truth=true&emails=B@b.cd&emails=+a@b.cd+&emails=b@B.cd"
    expected_data = {"text": "a", "number": 7, "truth": True, "emails": ["a@b.cd", "b@b.cd"]}

    assert client.post("/echo", body, format="json").json() == expected_data
    assert client.get(f"/echo?{query}").json() == expected_data


@pytest.mark.parametrize(
    ("field", "value", "code"),
    [
        ("text", 1, "invalid"),
        ("text", None, "null"),
        ("text", True, "invalid"),
        ("text", ["a"], "invalid"),
        ("text", "", "blank"),
        ("text", "  ", "blank"),
        ("text", "a" * 11, "max_length"),
        ("text", "a\u0000b", "unprintable"),
        ("text", "a\nb", "unprintable"),
        ("text", "a\u0085b", "unprintable"),
        ("text", "\u200b", "invisible"),
        ("text", "\u200d\ufe0f\u2060", "invisible"),
        ("text", "\u3164", "invisible"),
        ("text", "\u0300", "invisible"),
        ("number", "7", "invalid"),
        ("number", 7.5, "invalid"),
        ("number", -1e300, "min_value"),
        ("number", True, "invalid"),
        ("number", None, "null"),
        ("number", 0, "min_value"),
        ("truth", "true", "invalid"),
        ("truth", 1, "invalid"),
        ("truth", None, "null"),
        ("emails", "a@b.cd", "not_a_list"),
        ("emails", {"0": "a@b.cd"}, "not_a_list"),
        ("emails", None, "null"),
        ("format", "json", "unknown"),
    ],
)
def test_invalid_value_returns_400(client: APIClient, field: str, value: object, code: str) -> None:
    response = client.post("/echo", {"text": "a"} | {field: value}, format="json")

    assert response.status_code == 400
    assert (field, code) in get_field_errors(response)


@pytest.mark.parametrize(
    "email",
    [
        "",
        "a",
        "a@b",
        "a@b@c.de",
        "a b@c.de",
        "a@b.cd\r\nX: y",
        "a\u0000@b.cd",
        1,
        None,
        ["a@b.cd"],
        {},
    ],
)
def test_invalid_email_is_reported_with_its_position(client: APIClient, email: object) -> None:
    response = client.post("/echo", {"text": "a", "emails": ["a@b.cd", email]}, format="json")

    assert get_field_errors(response) == [("emails[1]", "invalid")]


COMBINING = "a" + "\u0300\u0316" * 100_000 + "@b.org"  # normalizing this takes 20 s: the time grows quadratically


def test_too_long_text_is_rejected_before_it_is_normalized(client: APIClient) -> None:
    started_at = time.process_time()
    response = client.post("/echo", {"text": COMBINING, "emails": [COMBINING, "a" * 250 + "@b.cd"]}, format="json")

    assert get_field_errors(response) == [
        ("emails[0]", "max_length"),
        ("emails[1]", "max_length"),
        ("text", "max_length"),
    ]
    assert normalize_email(COMBINING) == COMBINING
    assert time.process_time() - started_at < 10


def test_too_long_list_is_rejected_even_if_its_items_repeat(client: APIClient) -> None:
    response = client.post("/echo", {"text": "a", "emails": ["a@b.cd"] * (MAX_EMAILS + 1)}, format="json")

    assert get_field_errors(response) == [("emails", "max_length")]


def test_integer_may_have_a_zero_fraction(client: APIClient) -> None:
    assert client.post("/echo", b'{"text": "a", "number": 7.0}', content_type="application/json").content == (
        b'{"text":"a","number":7,"emails":[]}'
    )


@pytest.mark.parametrize("text", ["Ann", "李", "👩\u200d🚀", "שלום\u200f!", "می\u200cشود", "e\u0301", "5", "?"])
def test_text_may_contain_any_language_and_emoji(client: APIClient, text: str) -> None:
    assert client.post("/echo", {"text": text}, format="json").json()["text"] == text


def test_error_about_an_unencoded_plus_explains_the_encoding(client: APIClient) -> None:
    (error,) = client.get("/echo?text=a&emails=a+b@c.de").json()["errors"]

    assert (error["field"], error["message"]) == (
        "emails[0]",
        "Enter a valid email address. In a URL, write a + as %2B.",
    )


@pytest.mark.parametrize(
    "text",
    [
        "Ida Holm <ida@example.org>, Jon Reed <jon@example.org>",
        "<ida@example.org>",
        "Jörg Öst <joerg@example.org>",
        "Ida <ida@exämple.org> (work)",
        f"{'Ida ' * 20}<ida@example.org>",
    ],
)
def test_error_about_an_email_with_a_name_asks_for_the_address_alone(client, text):
    errors = client.get("/echo", {"text": "a", "emails": text}).json()["errors"]

    assert {(error["code"], error["message"]) for error in errors} == {
        ("invalid", "Give only the address, without a name or angle brackets.")
    }


def test_quoted_email_may_contain_angle_brackets(client):
    email = '"<ida@example.org>"@example.org'

    assert client.get("/echo", {"text": "a", "emails": email}).json()["emails"] == [email]


@pytest.mark.parametrize("separator", ["; ", ";", " ", "\n", "\r\n", "\t", "|", " and ", "、"])
@pytest.mark.parametrize(("count", "code"), [(2, "invalid"), (6, "invalid"), (30, "max_length")])
def test_error_about_several_emails_in_one_item_explains_how_to_separate_them(client, separator, count, code):
    data = {"text": "a", "emails": [separator.join(["kim@example.org"] * count)]}

    for response in (client.get("/echo", data), client.post("/echo", data, format="json")):
        (error,) = response.json()["errors"]
        assert (error["field"], error["code"]) == ("emails[0]", code)
        assert error["message"] == "Separate the addresses with commas. In JSON, send each as its own item of the list."


@pytest.mark.parametrize("email", ["kim@@example.org", "kim@lee@example.org", '"kim@home;lee"@example'])
def test_error_about_one_email_names_no_separator(client, email):
    (error,) = client.get("/echo", {"text": "a", "emails": email}).json()["errors"]

    assert error["message"] == "Enter a valid email address."


def test_semicolon_that_a_form_leaves_after_an_email_is_a_wrong_separator(client):
    (error,) = client.get("/echo", {"text": "a", "emails": ["kim@example.org;", "lee@example.org"]}).json()["errors"]

    assert error["message"].startswith("Separate the addresses with commas.")


def test_quoted_email_may_look_like_several(client):
    email = '"kim@example.org;lee"@example.org'

    assert client.get("/echo", {"text": "a", "emails": email}).json()["emails"] == [email]


@pytest.mark.parametrize("email", ["a+b@c.de", "o'neill@c.de", "a/b@c.de", "a%b@c.de", "a{&?#}@c.de", "a@exämple.org"])
def test_emails_may_contain_special_characters(client: APIClient, email: str) -> None:
    assert client.get("/echo", {"text": "a", "emails": email}).json()["emails"] == [email]


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ("", [("text", "required")]),
        ("text=a&number=seven", [("number", "invalid")]),
        ("text=a&number=7.0", [("number", "invalid")]),
        ("text=a&number=", [("number", "invalid")]),
        ("text=a&number=" + "9" * 5000, [("number", "invalid")]),
        ("text=a&number=%D9%A7", [("number", "invalid")]),
        ("text=a&truth=maybe", [("truth", "invalid")]),
        ("text=a&emails=", [("emails[0]", "invalid")]),
        ("text=a&txet=a", [("txet", "unknown")]),
        ("text=a&Text=a", [("Text", "unknown")]),
        ("text=a&text=b", [("text", "repeated")]),
        ("text=a&txet=a&txet=b", [("txet", "repeated")]),
        ("text=a&format=json&format=json", [("format", "repeated")]),
        (
            "number=0&truth=maybe&truth=1&x=1",
            [("text", "required"), ("number", "min_value"), ("truth", "repeated"), ("x", "unknown")],
        ),
    ],
)
def test_all_errors_of_a_query_are_returned_together(
    client: APIClient, query: str, expected: list[tuple[str, str]]
) -> None:
    response = client.get(f"/echo?{query}")

    assert response.status_code == 400
    assert get_field_errors(response) == sorted(expected)


@pytest.mark.parametrize(("word", "truth"), [("true", True), ("1", True), ("False", False), ("0", False)])
def test_booleans_in_a_query_have_two_spellings(client: APIClient, word: str, truth: bool) -> None:
    assert client.get(f"/echo?text=a&truth={word}").json()["truth"] is truth


@pytest.mark.parametrize("body", [[], "text", 1, None, True, [{"text": "a"}]])
def test_body_that_is_not_an_object_returns_400(client: APIClient, body: object) -> None:
    response = client.post("/echo", body, format="json")

    assert response.status_code == 400


@pytest.mark.parametrize(
    "body",
    [
        b" ",
        b"{",
        b"{'text': 'a'}",
        b'{"text": "a"}x',
        b'{"text": "a",}',
        b'{"text": NaN}',
        b'{"text": "a", "number": -Infinity}',
        b'{"text": "a", "number": 1e999}',
        b'{"text": "a", "number": 01}',
        b'{"text": "\xff"}',
        b'{"text": "\\ud800"}',
        b'\xef\xbb\xbf{"text": "a"}',
        '{"text": "a"}'.encode("utf-16"),
        b'{"strange": ' + b"[" * 33 + b"]" * 33 + b"}",
        b'{"text":' * 900 + b"1" + b"}" * 900,
        b"[" * 100_000,
    ],
)
def test_body_that_is_not_json_returns_400(client: APIClient, body: bytes) -> None:
    assert_problem(client.post("/echo", body, content_type="application/json"), 400, code="parse-error")


@pytest.mark.parametrize(
    ("body", "name"),
    [
        (b'{"text": "a", "text": "b"}', '"text"'),
        (b'{"text": "a", "te\\u0078t": "a"}', '"text"'),
        (b'{"text": "a", "emails": [{"b": {"c": 1, "c": 1}}]}', '"c"'),
    ],
)
def test_duplicate_name_in_an_object_is_reported(client: APIClient, body: bytes, name: str) -> None:
    response = client.post("/echo", body, content_type="application/json")

    assert response.status_code == 400
    assert response.json()["detail"] == f"The name {name} occurs twice in one object."


def test_too_large_body_returns_413(client: APIClient) -> None:
    padding = " " * (MAX_BODY_BYTES - len(json.dumps({"text": "a"})))

    fits = client.post("/echo", json.dumps({"text": "a"}) + padding, content_type="application/json")
    too_large = client.post("/echo", json.dumps({"text": "a"}) + padding + " ", content_type="application/json")

    assert fits.status_code == 200
    assert too_large.status_code == 413
    assert too_large.json()["type"] == "urn:w2meet:problem:body-too-large"


def test_post_accepts_no_query_parameters(client: APIClient) -> None:
    response = client.post("/echo?text=a", {"text": "a"}, format="json")

    assert get_field_errors(response) == [("text", "unknown")]


@pytest.mark.parametrize("text", ["\u202aAnn\u202c", "\u2068 Ann\u2069", "A\u202enn"])
def test_bidi_controls_are_removed_from_text(client: APIClient, text: str) -> None:
    assert client.post("/echo", {"text": text}, format="json").json()["text"] == "Ann"


def test_text_of_bidi_controls_alone_is_rejected(client: APIClient) -> None:
    assert get_field_errors(client.post("/echo", {"text": "\u202a\u202c"}, format="json")) == [("text", "invisible")]


def test_query_may_separate_emails_by_commas(client: APIClient) -> None:
    query = 'text=a&emails=a@b.cd,c@b.cd,&emails="x,y"@b.cd'

    assert client.get(f"/echo?{query}").json()["emails"] == ['"x,y"@b.cd', "a@b.cd", "c@b.cd"]


@pytest.mark.parametrize("name", ["text[]", "text[0]", "emails[0]", "emails[0][email]", "emails[0]email"])
def test_error_about_brackets_names_the_parameter_to_use(client: APIClient, name: str) -> None:
    plain_name = name.partition("[")[0]

    response = client.get("/echo", {name: "a"} | ({} if plain_name == "text" else {"text": "a"}))

    message = f"Write {plain_name}, without []."
    assert response.json()["errors"] == [{"field": name, "message": message, "code": "unknown"}]


@pytest.mark.parametrize(("depth", "code"), [(MAX_DEPTH, "invalid"), (MAX_DEPTH + 1, "parse-error")])
def test_json_may_be_nested_up_to_the_limit(client: APIClient, depth: int, code: str) -> None:
    body = b'{"text":' * depth + b"1" + b"}" * depth

    assert_problem(client.post("/echo", body, content_type="application/json"), 400, code=code)


def test_repeated_parameter_with_brackets_gets_the_same_advice(client: APIClient) -> None:
    errors = client.get("/echo?text=a&emails[]=a@b.cd&emails[]=b@b.cd").json()["errors"]

    assert errors == [{"field": "emails[]", "message": "Write emails, without [].", "code": "repeated"}]


@pytest.mark.parametrize(
    ("query", "message", "code"),
    [
        ("number=7", "Send number in the JSON body, not in the URL.", "unknown"),
        ("emails=a&emails=b", "Send emails in the JSON body, not in the URL.", "repeated"),
        ("emails[]=a", "Send emails in the JSON body, not in the URL.", "unknown"),
        ("typo=1", "Unknown field. Allowed: none.", "unknown"),
        ("format=json&format=json", "Given more than once.", "repeated"),
    ],
)
def test_field_in_the_url_of_a_post_belongs_in_the_body(client: APIClient, query: str, message: str, code: str) -> None:
    [error] = client.post(f"/echo?{query}", {"text": "a"}, format="json").json()["errors"]

    assert (error["message"], error["code"]) == (message, code)
