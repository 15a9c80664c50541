"""Encodings, headers, keys and time stamps as other programs and languages write them."""

import json

import pytest

from tests.support.system.commands import call
from tests.support.users.imports import IDA, get_week, import_lines


@pytest.mark.parametrize(
    ("name", "encoding"), [("Şahin Öz", "windows-1254"), ("Иван Петров", "windows-1251"), ("山田 太郎", "cp932")]
)
def test_code_page_is_rejected_as_a_whole_with_the_option_that_reads_it(client, tmp_path, name, encoding):
    file = tmp_path / "staff.csv"
    file.write_bytes(f"Name,Email\nBo,bo@example.org\n{name},{IDA}\n".encode(encoding))

    rejected = call("import_users", str(file))

    assert (rejected.code, rejected.out) == (1, "")
    assert all(text in rejected.err for text in ("Line 3 is not UTF-8", ".xlsx", "CSV UTF-8", encoding))
    assert call("import_users", str(file), "--encoding", encoding).out.startswith("created 2")
    assert client.get(f"/users/{IDA}").json()["name"] == name


def test_wrong_encoding_is_named(tmp_path):
    file = tmp_path / "staff.csv"
    file.write_bytes(f"Name,Email\nZoé ÿ,{IDA}\n".encode("windows-1252"))

    result = call("import_users", str(file), "--encoding", "shift_jis")

    assert (result.code, "The file is not shift_jis" in result.err, "not UTF-8" in result.err) == (1, True, False)


@pytest.mark.parametrize("encoding", ["utf-32", "utf-32-be"])
def test_utf_32_is_read(tmp_path, encoding):
    file = tmp_path / "staff.csv"
    file.write_bytes(f"Name,Email\nIda,{IDA}\n".encode(encoding))

    assert call("import_users", str(file)).out.startswith("created 1")


@pytest.mark.parametrize("title", ["[Draft] Staff hours", "[2030]", "[Team A],"])
def test_title_in_square_brackets_is_not_json(client, title):
    import_lines(title, "Name,Email", "IDA")

    assert client.get(f"/users/{IDA}").status_code == 200


@pytest.mark.parametrize(
    ("header", "cells", "name"),
    [
        ("姓名,电子邮箱", "王小明", "王小明"),
        ("氏名,メールアドレス", "山田 太郎", "山田 太郎"),
        ("お名前,Email", "山田 太郎", "山田 太郎"),
        ("姓,名,メール", "山田,太郎", "山田 太郎"),
        ("이름,이메일", "김민수", "김민수"),
        ("성명,이메일 주소", "김민수", "김민수"),
        ("ФИО,Электронная почта", "Иванов Иван", "Иванов Иван"),
        ("Фамилия,Имя,Отчество,Эл. почта", "Иванов,Иван,Ильич", "Иван Иванов"),
    ],
)
def test_usual_headers_in_other_scripts_are_read(client, header, cells, name):
    import_lines(header, f"{cells},{IDA}")

    assert client.get(f"/users/{IDA}").json()["name"] == name


def test_keys_of_json_may_have_any_case_but_names_of_calendars_keep_theirs(client):
    week = {"Intervals": [{"DAY": "monday", "Start": "09:00", "End": "12:00"}]}
    user = {"Email": IDA, "NAME": "Ida", "timeZone": "Asia/Tokyo", "Availability": week}

    import_lines(json.dumps(user | {"Calendars": {"name": {"Intervals": []}}}))

    assert get_week(client) == "mon 09:00-12:00"
    assert list(json.loads(call("export_users").out)["calendars"]) == ["name"]
    assert "twice" in import_lines(json.dumps(user | {"email": "bo@example.org"}), code=1)


@pytest.mark.parametrize(
    "text",
    [
        *("2026-01-02 03:04:05Z", "2026-01-02T04:04:05+0100", "2026-01-02 03:04:05 UTC", "2026-01-02 03:04:05"),
        *("20260102T030405Z", "2026/01/02 04:04:05 +01:00", "Fri, 02 Jan 2026 03:04:05 GMT"),
        *(1767323045, 1767323045000),
    ],
)
def test_time_stamps_of_json_may_have_any_usual_spelling(client, text):
    import_lines(json.dumps({"email": IDA, "name": "Ida", "created_at": text}))

    assert client.get(f"/users/{IDA}").json()["created_at"] == "2026-01-02T03:04:05Z"


@pytest.mark.parametrize("text", ["01/02/2026 03:04:05", "Fri, 02 Jan 2026 03:04:05 IST", True, 1e30])
def test_unclear_time_stamp_is_a_bad_row(text):
    assert "created_at: " in import_lines(json.dumps({"email": IDA, "name": "Ida", "created_at": text}), code=1)


@pytest.mark.parametrize("header", ["Buddy email", "ACME Email", "Sähköposti"])
def test_list_whose_emails_may_be_someone_elses_needs_an_option(client, ann, header):
    lines = f"Name,{header}", "Kim Lee,ann@example.org", "Sam Roe,sunflower77@example.org"

    assert "--email-column" in import_lines(*lines, code=1)
    assert client.get("/users").json()["results"] == [ann]

    assert "warning" not in import_lines(*lines, options=["--email-column", header])
    assert client.get("/users/ann@example.org").json()["name"] == "Kim Lee"
