"""Files of users from other products, from spreadsheets, and written by hand."""

import io
import json
import re
from typing import Any

import pytest

from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.models import ImportRow
from user_service.contrib.bulk.readers.encoding import decode_file
from user_service.contrib.bulk.readers.files import read_file
from user_service.contrib.bulk.readers.tables.headers import KIND_PATTERNS

ANN = {"email": "ann@example.org", "name": "Ann Albers"}
BOB = {"email": "bob@example.org", "name": "Bob Baker"}
PLAIN = "email,name\nann@example.org,Ann Albers\nbob@example.org,Bob Baker\n"
NOT_UTF_8 = "This is not UTF-8. Save the file as UTF-8, or pass its code page with --encoding."


def read_rows(file: str | bytes, encoding: str | None = None) -> list[ImportRow]:
    content = file.encode() if isinstance(file, str) else file
    rows = read_file(decode_file(io.BufferedReader(io.BytesIO(content)), encoding)).rows
    return [row for row in rows if not row.columns]


def read_users(file: str | bytes, encoding: str | None = None) -> list[dict[str, Any]]:
    """Return the users of a file without errors."""
    rows = read_rows(file, encoding)
    assert not [row for row in rows if row.errors]
    return [row.values for row in rows]


@pytest.mark.parametrize(
    ("header", "row"),
    [
        (
            "First Name [Required],Last Name [Required],Email Address [Required],New Primary Email [UPLOAD ONLY]",
            "Ann,Albers,ann@example.org,",
        ),
        (
            "Block credential,Display name,First name,Last name,Title,User principal name,When created",
            "False,Ann Albers,Ann,Albers,,ann@example.org,2024-01-05 10:00:00Z",
        ),
        ("userPrincipalName,displayName,mail,id", "ann#EXT#@x.onmicrosoft.com,Ann Albers,ann@example.org,1"),
        (
            "username,email,status,billing-active,userid,fullname,displayname",
            "annie,ann@example.org,Member,1,U0123,Ann Albers,annie",
        ),
        ('"First name","Last name","ID number","Email address"', "Ann,Albers,,ann@example.org"),
        ("Vorname;Nachname;E-Mail", "Ann;Albers;ann@example.org"),
        ("Name;Vorname;E-Mail;Telefon", "Albers;Ann;ann@example.org;0123"),
        ("Anzeigename;Benutzerprinzipalname", "Ann Albers;ann@example.org"),
        ("First Name,Last Name,E-mail 1 - Label,E-mail 1 - Value", "Ann,Albers,Work,ann@example.org"),
        ("NAME|E MAIL", "Ann Albers|Ann Albers <mailto:ann@example.org>"),
        ("email,lastname,name", "ann@example.org,Albers,Ann"),
        ("cn,sn,givenName,mail", "Ann Albers,Albers,Ann,ann@example.org"),
        ("cn,sn,mail", "Ann Albers,Albers,ann@example.org"),
        ('"Last name, First name",User Email', '"Albers, Ann",ann@example.org'),
        ("Nombre;Name;Correo electrónico", "x;Ann Albers;ann@example.org"),
        ("Name;Indirizzo email", "Ann Albers;ann@example.org"),
        ("Prénom;Nom;Adresse de courriel", "Ann;Albers;ann@example.org"),
        ("Prénom;Nom;Adresse de messagerie", "Ann;Albers;ann@example.org"),
        ("Nombre;Apellidos;Dirección de correo electrónico", "Ann;Albers;ann@example.org"),
        ("Nombre;Correo electrónico", "Ann Albers;ann@example.org"),
        ("Prénom,Nom de famille,Adresse de courriel", "Ann,Albers,ann@example.org"),
        ("Nombres,Apellido(s),Dirección de correo", "Ann,Albers,ann@example.org"),
        ("Employee ID,Email - Primary Work,Name", "7,ann@example.org,Ann Albers"),
        ("mail,userPrincipalName,displayName", ",ann@example.org,Ann Albers"),
        ("Name,E-mail 1 - Value", "Ann Albers,ann@example.org ::: ann@example.com"),
        ("Name,Email 1,Email 2", "Ann Albers,\u202aann@example.org\u202c,ann@example.com"),
        ("name,email,created_at,updated_at,week", "Ann Albers,ann@example.org,2024-01-05 10:00,now,7"),
        ('#TYPE System.Object\n"DisplayName","PrimarySmtpAddress"', '"Ann Albers","ann@example.org"'),
        ("Username,First name,Last name,Display name,Job title", "ann@example.org,Ann,Albers,Ann A.,"),
        ("Benutzername,Vorname,Nachname,Anzeigename,Position", "ann@example.org,Ann,Albers,Ann A.,"),
        ("Nom d’utilisateur,Prénom,Nom,Nom complet,Fonction", "ann@example.org,Ann,Albers,Ann Albers,"),
        ("Nombre de usuario,Nombre,Apellidos,Nombre para mostrar,Puesto", "ann@example.org,Ann,Albers,Ann A.,"),
        (
            "version:v1.0\nName [displayName] Required,User name [userPrincipalName] Required,Job title [jobTitle]",
            "Ann Albers,ann@example.org,",
        ),
        (
            "version:v1.0\nNom [displayName] Obligatoire,Nom d'utilisateur [userPrincipalName] Obligatoire",
            "Ann Albers,ann@example.org",
        ),
        ("userPrincipalName,displayName,mail", "ann_example.org#EXT#@contoso.onmicrosoft.com,Ann Albers,"),
        ("Nom d'utilisateur principal,Nom d'affichage", "ann@example.org,Ann Albers"),
        ("Nombre principal de usuario,Nombre para mostrar", "ann@example.org,Ann Albers"),
        ("Vorname;Nachname;E-Mail privat;E-Mail dienstlich", "Ann;Albers;;ann@example.org"),
        (
            "Klasse;Name, Vorname;Schulische E-Mail-Adresse;E-Mail Eltern",
            "5a;Albers, Ann;ann@example.org;x@example.org",
        ),
        ("Student Last Name,Student First Name,Parent Email,Student Email", "Albers,Ann,x@example.org,ann@example.org"),
        ("Classe;Nom;Prénom;Adresse e-mail de l'élève;E-mail parent", "5A;Albers;Ann;ann@example.org;x@example.org"),
        ("Apellidos;Nombre;Correo institucional;Correo del tutor", "Albers;Ann;ann@example.org;x@example.org"),
        ("First Name,Last Name,E-mail Address,E-mail 2 Address", "Ann,Albers,,ann@example.org"),
        (
            "Vorname,Nachname,E-Mail-Adresse,E-Mail-Typ,E-Mail: Angezeigter Name,E-Mail 2: Adresse,E-Mail 2: Typ",
            "Ann,Albers,,,Ann,ann@example.org,SMTP",
        ),
        (
            "Prénom,Nom,Adresse de messagerie,Nom complet de l'adresse de messagerie,Adresse de messagerie 2",
            "Ann,Albers,,Ann,ann@example.org",
        ),
        (
            "Nombre,Apellidos,Dirección de correo electrónico,Nombre de pantalla,Dirección del correo electrónico 2",
            "Ann,Albers,,Ann,ann@example.org",
        ),
        ("Vorname,Nachname,Anzeigename,Primäre E-Mail-Adresse", "Ann,Albers,Ann A.,ann@example.org"),
        ("Prénom,Nom de famille,Nom à afficher,Première adresse électronique", "Ann,Albers,,ann@example.org"),
        ("Vorname [Erforderlich],Nachname [Erforderlich],E-Mail-Adresse [Erforderlich]", "Ann,Albers,ann@example.org"),
        ("Name,Student Name,Email,Student Email", "Ann Albers,x,ann@example.org,x@example.org"),
        ("Name;E-Mail (Eltern);E-Mail (Schüler)", "Ann Albers;x@example.org;ann@example.org"),
    ],
    ids=[
        "google",
        "microsoft-365",
        "entra",
        "slack",
        "moodle",
        "excel-german",
        "german-list",
        "german-365",
        "contacts",
        "",
        "name-is-the-first",
        "ldap",
        "ldap-without-first",
        "zoom",
        "spanish",
        "italian",
        "french",
        "french-outlook",
        "spanish-outlook",
        "spanish-list",
        "moodle-french",
        "moodle-spanish",
        "workday",
        "entra-without-mail",
        "two-emails",
        "copied-with-marks",
        "columns-of-our-export",
        "exchange",
        "microsoft-365-template",
        "german-365-template",
        "french-365-template",
        "spanish-365-template",
        "entra-template",
        "french-entra-template",
        "entra-guest",
        "french-365",
        "spanish-365",
        "private-and-work",
        "german-school",
        "school",
        "french-school",
        "spanish-school",
        "outlook-second-email",
        "german-outlook-second-email",
        "french-outlook-second-email",
        "spanish-outlook-second-email",
        "german-thunderbird",
        "french-thunderbird",
        "german-google",
        "exact-names-first",
        "parents-in-brackets",
    ],
)
def test_exports_of_other_products_are_read(header: str, row: str) -> None:
    assert read_users(f"{header}\r\n{row}\r\n") == [ANN]


@pytest.mark.parametrize(
    "name", ["Europe/Berlin", "W. Europe Standard Time", "(UTC+01:00) Berlin, Bern, Rome, Stockholm, Vienna"]
)
def test_time_zones_may_have_the_names_of_windows(name: str) -> None:
    assert read_users(f"Email;Name;Time zone\nann@example.org;Ann Albers;{name}\n") == [
        ANN | {"timezone": "Europe/Berlin"}
    ]
    assert read_rows("Email;Name;Time zone\nann@example.org;Ann;GMT+1\n")[0].errors, "it may have a summer time"


def test_time_zone_may_be_a_recent_one_of_windows() -> None:
    file = "Email;Name;Time zone\nann@example.org;Ann Albers;British Columbia Standard Time\n"

    assert read_users(file) == [ANN | {"timezone": "America/Vancouver"}]


@pytest.mark.parametrize(
    ("label", "timezone"),
    [
        ("Pacific Time - Vancouver", "America/Vancouver"),
        ("Mountain Time - Tucson", None),
        ("Eastern Time - London", None),  # in Ontario
        ("Eastern Time - Sydney, AU", "Australia/Sydney"),
        ("Pacific Time (Canada)", None),
        ("Eastern Time - Melbourne, FL", None),
    ],
)
def test_time_zone_is_that_of_the_city_or_an_error(label: str, timezone: str | None) -> None:
    [row] = read_rows(f"Email;Name;Time zone\nann@example.org;Ann Albers;{label}\n")

    assert row.values.get("timezone") == timezone
    expected = [] if timezone else [f"'{label}' has an unknown city"]
    assert [error["message"].partition(".")[0] for error in row.errors] == expected


def test_columns_that_are_not_used_are_named() -> None:
    file = io.BufferedReader(io.BytesIO(b"E-Mail,Name,Shoe size,,Created at\nann@example.org,Ann,1,,yesterday\n"))

    import_file = read_file(decode_file(file))

    assert next(import_file.rows).columns.ignored == ["Shoe size", "Created at"]
    assert [row.values for row in import_file.rows] == [ANN | {"name": "Ann"}]


def test_new_kind_of_column_is_imported_into_the_field_of_the_same_name(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(KIND_PATTERNS, "phone", re.compile("phone|rufnummer"))

    [row] = read_rows("E-Mail;Name;Rufnummer\nann@example.org;Ann Albers;0123\n")

    assert [(error["field"], error["code"]) for error in row.errors] == [("phone", "unknown")]


@pytest.mark.parametrize(
    "above", ["Members of the choir\n", "\n;;\nMembers;;\n\n", '"Notes:\nsome addresses are missing"\n\n', "sep=,\n"]
)
def test_a_title_above_the_header_is_skipped(above: str) -> None:
    assert read_users(above + PLAIN) == [ANN, BOB]


@pytest.mark.parametrize(
    ("file", "message"),
    [
        ("ann@example.org,Ann\nemail,name\nbob@example.org,Bob\n", "The first line must name the columns"),
        ("phone,name\n1,Ann\n", "No column for the email was found."),
        ("Name,Email (mother)\nAnn,x@example.org\n", "that clearly belongs to the email."),
        ("email\nann@example.org\n", "No column for the name was found"),
        ("email,Email,name\na@example.org,b@example.org,Ann\n", "The columns 1 and 2 are both 'email'."),
        ('"email,name\n', "No column for the email was found."),
        ('# the team\n{"email": "ann@example.org", "name": "Ann"}\n', "No column for the email was found."),
        ('```json\n[{"email": "ann@example.org", "name": "Ann"}]\n```\n', "No column for the email was found."),
        ("Prénom;Nom;Courriel\nAnn;Albers;ann@example.org\n".encode("windows-1252"), "Line 1 is not UTF-8."),
        ("BEGIN:VCALENDAR\nEND:VCALENDAR\n", "This is a calendar or a web page."),
    ],
)
def test_a_file_without_usable_rows_names_the_remedy(file: str | bytes, message: str) -> None:
    with pytest.raises(FileFormatError) as exc_info:
        read_rows(file)

    assert str(exc_info.value).startswith(message) or message in str(exc_info.value)


@pytest.mark.parametrize("codec", ["utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be"])
@pytest.mark.parametrize("separator", [",", ";", "\t", "|"])
@pytest.mark.parametrize("end", ["\n", "\r\n", "\r"])
def test_every_way_to_save_a_table_is_read(codec: str, separator: str, end: str) -> None:
    file = PLAIN.replace("Albers", "Älbers").replace(",", separator).replace("\n", end)

    assert read_users(file.encode(codec)) == [ANN | {"name": "Ann Älbers"}, BOB]


@pytest.mark.parametrize("codec", ["utf-8", "utf-16", "utf-16-le"])
def test_every_unicode_encoding_of_json_is_read(codec: str) -> None:
    assert read_users(json.dumps([ANN | {"name": "Ann Älbers"}], ensure_ascii=False).encode(codec)) == [
        ANN | {"name": "Ann Älbers"}
    ]


def test_a_windows_code_page_is_read_if_it_is_named() -> None:
    file = PLAIN.replace("Albers", "Älbers").encode("windows-1252")

    assert read_users(file, "windows-1252") == [ANN | {"name": "Ann Älbers"}, BOB]


def test_an_unknown_encoding_is_an_error() -> None:
    with pytest.raises(FileFormatError, match="Unknown encoding: windows-1"):
        read_rows(PLAIN, "windows-1")


def test_empty_rows_and_missing_cells_at_the_end_are_ignored() -> None:
    file = "email,name,timezone,,\n,,\n , ,\nann@example.org,Ann Albers\nbob@example.org,Bob Baker,,,,\n\n,,,,\n"

    assert read_users(file) == [ANN, BOB]


def test_more_cells_than_columns_are_an_error() -> None:
    (row,) = read_rows("email,name\nann@example.org,Albers, Ann\n")

    assert row.errors[0]["message"].startswith("This row has 3 cells, but the header has 2. Put quotes")


@pytest.mark.parametrize(
    "file",
    [
        json.dumps([ANN, BOB]),
        json.dumps([ANN, BOB], indent=4),
        f"[\n{json.dumps(ANN)},\n{json.dumps(BOB)}\n]\n",
        f"{json.dumps(ANN)},\n{json.dumps(BOB)},\n",
        f"{json.dumps(ANN, indent=2)}\n{json.dumps(BOB, indent=2)}\n",
        f"{json.dumps(ANN)}\n\n{json.dumps(BOB)}\n",
        f"[{json.dumps(ANN)}]\n[{json.dumps(BOB)}]\n",
    ],
)
def test_json_may_be_an_array_or_objects_over_several_lines(file: str) -> None:
    assert read_users(file) == [ANN, BOB]


def test_errors_in_an_array_have_the_line_of_their_object() -> None:
    file = (
        f'[\n  {json.dumps(ANN)},\n  {{\n    "email": "x",\n    "name": "X"\n  }},\n  {{"email" 1}}, {json.dumps(BOB)}]'
    )

    rows = read_rows(file)

    assert [(row.line, bool(row.errors)) for row in rows] == [(2, False), (3, True), (7, True)]
    assert rows[2].errors[0]["message"] == "Invalid JSON: Expecting ':' delimiter. The rest of the file is skipped."


def test_huge_integer_in_an_array_is_an_error_of_its_row() -> None:
    rows = read_rows(f'[\n{{"name": {"1" * 5000}}},\n{json.dumps(BOB)}]')

    assert [(row.line, bool(row.errors)) for row in rows] == [(2, True), (3, False)]


def test_very_deep_nesting_in_an_array_skips_the_rest_of_the_file() -> None:
    nested = "[" * 500_000 + "]" * 500_000

    rows = read_rows(f'[\n{json.dumps(ANN)},\n{{"name": {nested}}},\n{json.dumps(BOB)}]')

    assert [(row.line, bool(row.errors)) for row in rows] == [(2, False), (3, True)]
    assert rows[1].errors[0]["message"] == "Invalid JSON: It is nested too deeply. The rest of the file is skipped."


def test_names_are_normalized() -> None:
    assert read_users("email,name\nann@example.org,Ann\u00a0 A\u0308lbers\n") == [ANN | {"name": "Ann Älbers"}]


GROUP = (
    "Email address,Nickname,Group status,Email status,Email preference,Posting permissions,Join year,Join month,"
    "Join day,Join hour,Join minute,Join second,Time zone"
)


def test_members_of_a_google_group_may_have_no_name_and_have_no_time_zone() -> None:
    """Its time zone column belongs to the join time, not to the member."""
    joined = "member,,email,allowed,2024,1,5,9,30,0,America/Los_Angeles"

    rows = read_users(f"{GROUP}\nann@example.org,Ann Albers,{joined}\nbob@example.org,,{joined}\n")

    assert rows == [ANN, {"email": "bob@example.org"}]


def test_a_table_about_the_meeting_above_its_participants_is_skipped() -> None:
    above = (
        "Meeting ID,Topic,Start Time,End Time,User Email,Duration (Minutes),Participants\n"
        "123 456 7890,Choir,01/07/2030 09:00:00 AM,01/07/2030 10:00:00 AM,host@example.org,60,2\n\n"
    )
    participants = (
        "Name (Original Name),User Email,Join Time,Guest\nAnn Albers,ann@example.org,01/07/2030 09:00:00 AM,No\n"
    )

    assert read_users(above + participants) == [ANN]
    with pytest.raises(FileFormatError, match="No column for the name was found"):
        read_rows(above)


CARDS = {
    "iphone": """BEGIN:VCARD
VERSION:3.0
PRODID:-//Apple Inc.//iPhone OS 18.0//EN
N:Albers;Ann;;;
FN:Ann Albers
item1.EMAIL;type=INTERNET:home@example.org
item1.X-ABLabel:_$!<Home>!$_
EMAIL;type=INTERNET;type=WORK;type=pref:ann@example.org
PHOTO;ENCODING=b;TYPE=JPEG:/9j/4AAQSkZJRgABAQAASABIAAD/4QCARXhpZgAATU0AKgAAAAgABA
 EaAAUAAAABAAAAPgEbAAUAAAABAAAARgEoAAMAAAABAAIAAIdpAAQAAAABAAAATgAAAAAAAABI==
END:VCARD
""",
    "android": """BEGIN:VCARD
VERSION:2.1
N;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:=41=6C=62=65=72=73;=41=6E=6E;;;
FN;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:=41=6E=6E=20=
=41=6C=62=65=72=73
TEL;CELL:0123
EMAIL;HOME:ann@example.org
END:VCARD
""",
    "version 4": """BEGIN:VCARD
VERSION:4.0
FN:Ann
  Albers
EMAIL;PREF=2:home@example.org
EMAIL;TYPE="work,x:y";PREF=1:ann@example.org
TZ:-0500
END:VCARD
""",
    "only parts of the name": "BEGIN:VCARD\nVERSION:2.1\nN:Albers;Ann\nEMAIL;INTERNET:ann@example.org\nEND:VCARD\n",
    "group": """BEGIN:VCARD
VERSION:3.0
FN:Choir
X-ADDRESSBOOKSERVER-KIND:group
X-ADDRESSBOOKSERVER-MEMBER:urn:uuid:1
END:VCARD
BEGIN:VCARD
VERSION:3.0
FN:Ann Albers
EMAIL:ann@example.org
END:VCARD
""",
}
OTHER_CARD = "BEGIN:VCARD\nVERSION:3.0\nN:Baker;Bob;;;\nFN:Bob Baker\nEMAIL:bob@example.org\nTZ:{}\nEND:VCARD\n"


@pytest.mark.parametrize("codec", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("end", ["\n", "\r\n", "\r"])
@pytest.mark.parametrize("card", CARDS.values(), ids=CARDS)
def test_vcards_are_read(card: str, end: str, codec: str) -> None:
    file = f"{card}\n{OTHER_CARD.format('Europe/London')}".replace("\n", end)

    assert read_users(file.encode(codec)) == [ANN, BOB | {"timezone": "Europe/London"}]


def test_vcard_texts_are_decoded() -> None:
    lines = "BEGIN:VCARD\r\n{}\r\nEMAIL:ann@example.org\r\nEND:VCARD\r\n"
    quoted = "FN;CHARSET=ISO-8859-1;ENCODING=QUOTED-PRINTABLE:=C4lbers=2C Ann"

    assert read_users(lines.format(quoted)) == [ANN | {"name": "Älbers, Ann"}]
    assert read_users(lines.format("FN:Albers\\, Ann \\; Co")) == [ANN | {"name": "Albers, Ann ; Co"}]
    assert read_users(lines.format("FN;CHARSET=windows-1252:Älbers").encode("windows-1252")) == [
        ANN | {"name": "Älbers"}
    ]
    [row] = read_rows(lines.format("FN:Älbers").encode("windows-1252"))
    assert row.errors[0]["message"] == NOT_UTF_8


def test_the_last_card_of_a_truncated_file_is_read() -> None:
    assert read_users(CARDS["iphone"] + OTHER_CARD.format("").replace("TZ:\nEND:VCARD\n", "")) == [ANN, BOB]


def test_contacts_without_an_email_are_skipped() -> None:
    cyd = "BEGIN:VCARD\nFN:Cyd\nTEL:0123\nEND:VCARD\n"
    cards = read_rows(f"{OTHER_CARD.format('')}{cyd}BEGIN:VCARD\nEMAIL:ann@example.org\nEND:VCARD")
    google = "Name,E-mail 1 - Value,Phone 1 - Value\nBob Baker,bob@example.org,\nCyd,,0123\n"

    assert cards == [ImportRow(1, BOB, []), ImportRow(8, {}, []), ImportRow(12, {"email": "ann@example.org"}, [])]
    assert read_rows(google) == [ImportRow(2, BOB, []), ImportRow(3, {}, [])]
    [missing] = read_rows("Name,Email\nCyd,\n")
    assert [error["field"] for error in missing.errors] == ["email"], "in a list of members, it is a mistake"


def test_the_first_email_of_a_contact_counts() -> None:
    card = "BEGIN:VCARD\nFN:Ann Albers\nEMAIL:\nEMAIL:ann@example.org\nEMAIL:a@example.org\nEND:VCARD\n"

    assert read_users(card) == [ANN]
    assert read_users(card.replace("EMAIL:a@", "EMAIL;TYPE=pref:a@")) == [ANN | {"email": "a@example.org"}]
    variants = (":mailto:ann@example.org", ";ENCODING=QUOTED-PRINTABLE:ann=40example.org", ":\u200eann@example.org ")
    for variant in variants:
        assert read_users(card.replace(":ann@example.org", variant)) == [ANN]


@pytest.mark.parametrize("parameters", ["ENCODING=BASE64", "ENCODING=b", "BASE64;CHARSET=UTF-8"])
def test_names_in_base64_are_decoded(parameters: str) -> None:
    card = f"BEGIN:VCARD\nFN;{parameters}:w4RubmUgQWxi\n ZXJz\n\nEMAIL:ann@example.org\nEND:VCARD\n"

    assert read_users(card) == [ANN | {"name": "Änne Albers"}]


def test_trailing_whitespace_is_ignored() -> None:
    file = OTHER_CARD.format("Europe/Copenhagen").replace("\n", " \n")

    assert read_users(file) == [BOB | {"timezone": "Europe/Copenhagen"}]


def test_username_column_without_addresses_is_not_an_email_column() -> None:
    with pytest.raises(FileFormatError, match="No column for the email was found"):
        read_rows("Username,First name,Last name\nannie,Ann,Albers\n")


def test_an_email_is_not_used_as_a_name() -> None:
    assert read_users("Username,Department\nann@example.org,Choir\n") == [{"email": "ann@example.org"}]
