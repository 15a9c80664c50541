"""Conversions between the forms of the browsable API and JSON bodies."""

from typing import Any
from urllib.parse import urlencode

import pytest
from django.http import QueryDict
from rest_framework.fields import empty

from common.api.browsable.forms import FormBody, TextFormat, build_edit_form, build_submitted_form, parse_form
from common.api.fields import BooleanField, EmailListField, IntegerField, ListField, TextField
from common.api.serializers import StrictSerializer


def parse_numbers(text: str) -> Any:
    return empty if text == "omit" else [int(word) for word in text.split()]


class SampleSerializer(StrictSerializer):
    """One field for each kind of control. `rows` has no control."""

    text = TextField()
    number = IntegerField()
    truth = BooleanField()
    emails = EmailListField()
    names = ListField(child=TextField())
    numbers = ListField(style={"text_format": TextFormat("Numbers", "", parse_numbers, str)})
    rows = ListField(child=ListField(), required=False)


@pytest.mark.parametrize(
    ("name", "text", "value"),
    [
        ("text", "7", "7"),
        ("text", "", empty),
        ("number", "7", 7),
        ("number", "seven", "seven"),
        ("truth", "false", False),
        ("emails", " a@b.cd, e@f.gh\r\n\r\n,i@j.kl,m@n.op,", ["a@b.cd", "e@f.gh", "i@j.kl", "m@n.op"]),
        ("emails", '"a,\\ b"@c.de\n"f"@g.hi, j@k.lm', ['"a,\\ b"@c.de', '"f"@g.hi', "j@k.lm"]),
        ("emails", " ,\r\n", empty),
        ("names", " Lee, Ann \r\n\r\nBen", ["Lee, Ann", "Ben"]),
        ("numbers", "1 2", [1, 2]),
        ("numbers", "", []),
        ("numbers", "omit", empty),
        ("numbers", "one", "one"),
        ("unknown", "7", "7"),
        ("unknown", "", ""),
    ],
)
def test_text_gets_the_json_type_of_its_field(name: str, text: str, value: Any) -> None:
    body = parse_form(QueryDict(urlencode({name: text})), SampleSerializer)

    assert body == ({} if value is empty else {name: value})


@pytest.mark.parametrize(
    ("values", "is_required", "has_form"),
    [({"text": "a"}, False, True), ({"rows": []}, False, False), ({}, True, False)],
)
def test_form_exists_only_if_it_can_send_the_whole_body(values: Any, is_required: bool, has_form: bool) -> None:
    serializer = SampleSerializer()
    serializer.fields["rows"].required = is_required

    assert (build_edit_form(serializer, values) is not None) == has_form


@pytest.mark.parametrize(
    ("path", "shown"),
    [
        ("emails[0]", {"emails": ["“a”: Wrong."]}),
        ("names[11]", {"names": ["Wrong."]}),
        ("emails", {"emails": ["Wrong."]}),
        ("numbers[3]", {"numbers": ["Wrong."]}),
        ("", {}),
    ],
)
def test_error_is_shown_once_at_its_field_and_quotes_its_item(path: str, shown: dict[str, list[str]]) -> None:
    body = FormBody()
    body["emails"] = ["a"]

    form = build_submitted_form(SampleSerializer(), body, [{"field": path, "message": "Wrong."}], None)

    assert {control.name: control.errors for control in form.visible if control.errors} == shown
