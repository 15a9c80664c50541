"""The choice of CSV columns: an unambiguous file is imported, and any other is rejected with the reason."""

import csv
import io
import re
import shlex
from itertools import product

import pytest

from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.contrib.bulk.models import ColumnChoices
from user_service.contrib.bulk.readers.encoding import decode_file
from user_service.contrib.bulk.readers.files import read_file

ANN = {"email": "ann@example.org", "name": "Ann Albers"}
BOB = {"email": "bob@example.org", "name": "Bob Baker"}
NO_OWNER = "No column for the name was found that clearly belongs to the email"
GUID = "3f2504e0-4f89-11d3-9a0c-0305e82c3301"
# The placeholders stand for the values of Ann in the first row and of Bob in the second. Hal is the host in both.
TABLES = {
    "work before home": ("Name,Home Email,Work Email", "{name},private@example.com,{email}"),
    "home if no other": ("Name,Home Email,Work Email", "{name},{email},"),
    "private in brackets": ("Name,Email (personal),Email (work)", "{name},private@example.com,{email}"),
    "german private": ("Name,E-Mail privat,E-Mail dienstlich", "{name},private@example.com,{email}"),
    "login before private": ("Name,Personal Email,User principal name", "{name},private@example.com,{email}"),
    "employee before private": ("Employee Name,Personal Email,Employee Email", "{name},private@example.com,{email}"),
    "company before private": ("Name,Personal Email,Company Email", "{name},private@example.com,{email}"),
    "spanish private": ("Nombre,Correo personal,Correo corporativo", "{name},private@example.com,{email}"),
    "private beside recovery": ("Name,Personal Email,Recovery Email", "{name},{email},other@example.com"),
    "address book labels": (
        "Name,E-mail 1 - Label,E-mail 1 - Value,E-mail 2 - Label,E-mail 2 - Value",
        "{name},* Home,{last}@example.com,Work,{email}",
    ),
    "anonymous form": ("Email,Name,Your name,Your email", "anonymous,,{name},{email}"),
    "anonymous form with a question": ("Email,Full name,Which email should we use?", "anonymous,{name},{email}"),
    "instruction in brackets": ("Name,Email (provided by your host)", "{name},{email}"),
    "empty guest column": ("Name,Email,Guest Email(s)", "{name},{email},"),
    "role column with logins": ("Name,User,User Email", "{name},{last},{email}"),
    "guid as name": ("Name,DisplayName,PrimarySmtpAddress", f"{GUID},{{name}},{{email}}"),
    "empty name column": ("Name,Full name,Email", ",{name},{email}"),
    "empty first choice": ("Surname,Last name,First name,Email", "{last},,{first},{email}"),
    "form": ("Timestamp,Your name,Your email", "2030/01/07 9:00,{name},{email}"),
    "form with questions": ("What is your name?,What's your email address?", "{name},{email}"),
    "only column with emails": ("Name,Contact", "{name},{email}"),
    "labeled among two": ("Name,Where can we mail you?,Manager", "{name},{email},hal@example.org"),
    "host and guest": ("Host name,Host email,Guest name,Guest email", "Hal,hal@example.org,{name},{email}"),
    "host in brackets": ("Name (host),Email (host),Name (guest),Email (guest)", "Hal,hal@example.org,{name},{email}"),
    "roles as name headers": ("Host,Host email,Guest,Guest email", "Hal,hal@example.org,{name},{email}"),
    "user and invitee": (
        "User Name,User Email,Invitee Name,Invitee Email,Guest Email(s)",
        "Hal,hal@example.org,{name},{email},extra@example.org",
    ),
    "staff and customer": ("Staff Name,Staff Email,Customer Name,Customer Email", "Hal,hal@example.org,{name},{email}"),
    "user beside plain": ("User Name,User Email,Name (Original Name),Email", "Hal,hal@example.org,{name},{email}"),
    "same header for host and guest": (
        "User Name,User Email,Name (Original Name),User Email",
        "Hal Host,hal@example.org,{name},{email}",
    ),
    "unknown header that resembles": ("Name,Home Email,Acme Email", "{name},private@example.com,{email}"),
    "unknown language": ("Osasto,Nimi,Sähköposti", "Human Resources,{name},{email}"),
    "unknown word that two headers share": ("Ryhmä name,Jäsen name,Jäsen email", "Kuoro,{name},{email}"),
    "parent's address below a plain header": ("Name,Email,Parent name", "Kid {last},{email},{name}"),
    "backup": ("Name,Contact,Backup", "{name},{email},other@example.org"),
    "qualifier on one half": ("Student first name,Last name,Email", "{first},{last},{email}"),
    "halves without the word name": ("Donor First,Donor Last,Donor Email", "{first},{last},{email}"),
    "last as an ordinal": ("Name,Last status,Email", "{name},Active,{email}"),
    "numbered relative": ("NOM,PRENOM,EMAIL,R1_NOM,R1_EMAIL", "{last},{first},{email},Pia,pia.{last}@example.org"),
    "called by another name": ("Roepnaam,Tussenvoegsel,Achternaam,E-mail", "{first},,{last},{email}"),
    "nickname beside a student": ("Nickname,Student name,Email", "Sunny,{name},{email}"),
    "name in a remark": ("Vorname (Rufname),Name (initials ok),Email", "{first},{last},{email}"),
    "login as a name": ("name,longName,foreName,email", "AlbAnn,{last},{first},{email}"),
    "third party's header that resembles": ("Name,Coach Email", "{name},{email}"),
    "unknown role that resembles": ("Name,Volunteer Email", "{name},{email}"),
    "first as a choice": ("Name,Email,First,Second", "{name},{email},Chess,Go"),
    "participant with plain email": ("Participant Name,Email", "{name},{email}"),
}


def read(file, **choices):
    content = file.encode() if isinstance(file, str) else file
    text = decode_file(io.BufferedReader(io.BytesIO(content)))
    return [row for row in read_file(text, ColumnChoices(**choices) if choices else None).rows if not row.columns]


def read_users(file, **choices):
    rows = read(file, **choices)
    assert [row.errors for row in rows if row.errors] == []
    return [row.values for row in rows]


def fill(header, row, users=(ANN, BOB)):
    rows = [row.format(first=user["name"].split()[0], last=user["name"].split()[1], **user) for user in users]
    return "\n".join([header, *rows, ""])


@pytest.mark.parametrize("users", [[ANN], [ANN, BOB]], ids=["one row", "two rows"])
@pytest.mark.parametrize(("header", "row"), TABLES.values(), ids=TABLES)
def test_the_person_of_each_row_is_imported(header, row, users):
    assert read_users(fill(header, row, users)) == users


@pytest.mark.parametrize(
    ("delimiter", "encoding", "line_end", "quoting"),
    [
        (";", "utf-8-sig", "\r\n", csv.QUOTE_MINIMAL),
        ("\t", "utf-16", "\r\n", csv.QUOTE_MINIMAL),
        ("|", "utf-16-be", "\r", csv.QUOTE_ALL),
    ],
)
def test_other_delimiters_encodings_and_line_ends_give_the_same_users(delimiter, encoding, line_end, quoting):
    for header, row in TABLES.values():
        file = io.StringIO()
        writer = csv.writer(file, delimiter=delimiter, lineterminator=line_end, quoting=quoting)
        writer.writerows(csv.reader(fill(header, row).splitlines()))

        assert read_users(file.getvalue().encode(encoding)) == [ANN, BOB], header


@pytest.mark.parametrize(
    ("header", "row", "reason"),
    [
        ("Name,Email,Guest name,Guest email", "Hal,hal@example.org,{name},{email}", "different people"),
        ("Name,Email,Visitor Name,Visitor Email", "Hal,hal@example.org,{name},{email}", "different people"),
        ("Name,Email,Osallistuja", "Hal,hal@example.org,{email}", "different people"),
        ("Name 1,Email 1,Name 2,Email 2", "Hal {last},hal.{last}@example.org,{name},{email}", "different people"),
        ("Name,Home Email,Acme Email", "{name},{last}@example.com,boss{last}@example.org", "different people"),
        ("Name,Email,Name,Email", "Hal,hal@example.org,{name},{email}", "are both 'Email'"),
        ("User Name,User Email,Name (Original Name)", "Hal,hal@example.org,{name}", "belong to a host"),
        ("Host name,Email,Guest name", "Hal,hal@example.org,{name}", "belong to a host"),
        ("Name,Buddy name,Buddy email", "Hal {last},{name},{email}", "belong to a host or a third party"),
        ("Name,Host email,Guest email", "Kick-off,hal@example.org,{email}", NO_OWNER),
        ("Name,Account name,Account email", "Kid {last},{name},{email}", "belong to a host or a third party"),
        ("Name,Sähköposti", "{name},hal@example.org", NO_OWNER),
        ("Name,Sähköposti,Parent", "{name},pal{last}@example.org,Hal Host", NO_OWNER),
        ("Name,Manager", "{name},hal@example.org", NO_OWNER),
        ("Name,Host email", "{name},hal@example.org", NO_OWNER),
        ("Name,Coach's address", "{name},hal@example.org", NO_OWNER),
        ("Name,Your neighbor's email", "{name},hal@example.org", NO_OWNER),
        ("Name,Team Lead Email", "{name},pia.{last}@example.org", NO_OWNER),
        ("Parent name,Email", "{name},pia.{last}@example.org", NO_OWNER),
        ("Student Name,Teacher Email", "{name},hal@example.org", NO_OWNER),
        ("Student Name,Parent Name,Email", "{name},Hal {last},{last}@example.org", NO_OWNER),
        ("Name,Email,Osasto", f"{GUID},{{email}},Human Resources", NO_OWNER),
        ("Email,Osasto", "{email},Human Resources", NO_OWNER),
        ("Keresztnév,Vezetéknév,Email", "{first},{last},{email}", NO_OWNER),
        ("Name,Vezetéknév,Email", "{first},{last},{first}.{last}@example.org", "may be a part of the name"),
    ],
)
def test_file_that_needs_a_guess_is_rejected_with_options_that_work(header, row, reason):
    file = fill(header, row)

    with pytest.raises(FileFormatError, match=reason) as exc_info:
        read(file)

    options = [shlex.split(line)[:2] for line in str(exc_info.value).splitlines()[2:]]
    emails, names = ([value for option, value in options if option == f"--{kind}-column"] for kind in ("email", "name"))
    assert emails
    assert names
    for email, name in product(emails, names):
        assert len(read_users(file, email=email, names=(name,))) == 2


def test_candidates_are_listed_with_a_sample_and_quoted_for_the_shell():
    file = fill("Name,Pal's email,\x1b$(x),Age", "{name},hal@example.org,{last},7")

    with pytest.raises(FileFormatError) as exc_info:
        read(file)

    assert [" ".join(line.split()) for line in str(exc_info.value).splitlines()[2:]] == [
        """--email-column 'Pal'"'"'s email' for 'hal@example.org'""",
        "--name-column Name for 'Ann Albers'",
        "--name-column 3 for 'Albers'",
    ]


def test_file_without_a_header_is_rejected():
    with pytest.raises(FileFormatError, match="The first line must name the columns"):
        read(fill("Cyd Cole,cyd@example.org", "{name},{email}"))


@pytest.mark.parametrize(
    ("header", "row"),
    [
        ("Name,Where can we email you?", "{name},fish@example.org"),
        ("Name,Student email,Reviewer email", "{name},fish@example.org,hal@example.org"),
        ("Student name,Email,Guest name", "{name},fish@example.org,Gus Guest"),
        ("User name,Email,Last login", "{name},fish@example.org,Jan 2"),
        ("Nickname,Student name,Email", "Sunny,{name},fish@example.org"),
        ("Name,Account", "{name},fish@example.org"),
        ("Name,Email to use", "{name},fish@example.org"),
        ("Name,Gmail", "{name},fish@example.org"),
        ("Name,Google Account Email", "{name},fish@example.org"),
        ("Name,Current email", "{name},fish@example.org"),
        ("Name,Email for invitations", "{name},fish@example.org"),
    ],
)
def test_address_need_not_resemble_the_name(header, row):
    [user] = read_users(fill(header, row, [ANN]))

    assert user == ANN | {"email": "fish@example.org"}


@pytest.mark.parametrize("email", ["sunflower77@example.org", "s1234@example.org", "pia.albers@example.org"])
@pytest.mark.parametrize(
    "header",
    [
        "Name,Volunteer Email",
        "Name,Player Email",
        "Name,Speaker Email",
        "Name,ACME Email",
        "Name,Sähköposti",
        "Volunteer name,Email",
    ],
)
def test_only_name_and_email_need_an_option_if_a_header_is_unknown(header, email):
    file, email_header = f"{header},Osasto\nAnn Albers,{email},Human Resources\n", header.split(",")[1]

    with pytest.raises(FileFormatError, match=f"{email_header!r} may be someone else's"):
        read(file)

    assert read_users(file, email=email_header) == [ANN | {"email": email}]


@pytest.mark.parametrize(
    ("header", "row", "name"),
    [
        ("Name,First", "Bo Berg,Chess", "Bo Berg"),
        ("Name,Last", "Bo Berg,Tuesday", "Bo Berg"),
        ("Name,Age,First", "Bo,7,Chess", "Bo"),
        ("First,Name", "Bo,Berg", "Bo Berg"),
        ("Full name,First name", "Bo Berg,Robert", "Bo Berg"),
        ("Vorname,Name", "Bo,van der Berg", "Bo van der Berg"),
        ("Nombre,Apellidos", "María José,García López", "María José García López"),
    ],
)
def test_part_of_a_name_joins_only_another_part(header, row, name):
    assert read_users(f"{header},Email\n{row},b@example.org\n") == [{"email": "b@example.org", "name": name}]


@pytest.mark.parametrize(
    ("header", "row", "name"),
    [
        ("Name,Email,Last", "Ann,ann@example.org,Albers", "Ann Albers"),
        ("Name,Email,Last", "Bo Berg,bo@example.org,Tuesday", "Bo Berg"),
        ("Name,Email,Last", "Ann,ann@example.org,2030-01-07", "Ann"),
        ("Name,Email,First", "Bo Berg,bo@example.org,Chess", "Bo Berg"),
    ],
)
def test_column_last_completes_a_first_name_from_any_position(header, row, name):
    assert [user["name"] for user in read_users(f"{header}\n{row}\n")] == [name]


def test_other_rows_show_that_a_column_has_whole_names():
    file = fill("Name,First name,Email", "{name},{first},{email}") + "Bo Berg,Robert,bo@example.org\n"

    assert read_users(file) == [ANN, BOB, {"email": "bo@example.org", "name": "Bo Berg"}]


@pytest.mark.parametrize(
    ("header", "row", "name"),
    [
        ("First Name,Last Name", "Room,101", "Room 101"),
        ("First Name,Last Name", "2nd,Floor", "2nd Floor"),
        ("Vorname,Name", "Raum,4.01", "Raum 4.01"),
        ("Name,First Name,Last Name", "1001,Ann,Albers", "Ann Albers"),
        ("First Name,Last seen", "Ann,2030-01-07", "Ann"),
        ("Name,SN", "Projector,12345", "Projector"),
    ],
)
def test_one_half_of_a_name_may_be_a_number(header, row, name):
    assert read_users(f"{header},Email\n{row},r1@example.org\n") == [{"email": "r1@example.org", "name": name}]


@pytest.mark.parametrize("email", ["anna.albers@example.org", "fish@example.org"])
@pytest.mark.parametrize("preferred", ["Sunny Albers", "Sunny", ""])
def test_preferred_name_comes_before_the_legal_one(preferred, email):
    header = "Name (bevorzugt),Vorname (bürgerlich),Nachname (bürgerlich),E-Mail"

    users = read_users(f"{header}\n{preferred},Anna,Albers,{email}\n")

    assert users == [{"email": email, "name": preferred or "Anna Albers"}]


@pytest.mark.parametrize("name", ["101", "4.01", "2nd floor"])
@pytest.mark.parametrize("other_header", ["Building", "Building name", "Owner"])
def test_names_of_rooms_may_start_with_a_digit(name, other_header):
    file = f"Name,Email,{other_header}\n{name},r1@example.org,Old Mill\n"

    assert read_users(file) == [{"email": "r1@example.org", "name": name}]


@pytest.mark.parametrize("header", ["Name,Email,Billing name", "Name,Email,Jäsen"])
def test_number_is_not_the_name_of_a_row_with_a_person(header):
    assert read_users(fill(header, "1001,{email},{name}")) == [ANN, BOB]


def test_guest_without_an_email_does_not_get_the_hosts():
    file = "User Name,User Email,Name,Email\nHal,hal@example.org,Ann Albers,\n"

    [row] = read(file)

    assert [(error["field"], error["code"]) for error in row.errors] == [("email", "required")]


@pytest.mark.parametrize(
    "choices",
    [
        {"email": "guest EMAIL", "names": ("Guest name",)},
        {"email": "4", "names": ("3",)},
        {"email": "Guest email"},
    ],
)
def test_columns_can_be_chosen_by_header_or_number(choices):
    file = fill("Name,Email,Guest name,Guest email", "Hal,hal@example.org,{name},{email}")

    assert read_users(file, **choices) == [ANN, BOB]


@pytest.mark.parametrize(
    ("file", "column", "message"),
    [
        (fill("Name,Email", "{name},{email}"), "Mail 2", "There is no column 'Mail 2'."),
        (fill("Name,Email", "{name},{email}"), "3", "There is no column '3'."),
        (fill("Name,Email,Email", "{name},{email},"), "Email", "Several columns have the header"),
        ('{"email": "ann@example.org", "name": "Ann"}', "email", "Only CSV files and workbooks have columns."),
    ],
)
def test_invalid_choice_of_a_column_is_rejected(file, column, message):
    with pytest.raises(FileFormatError, match=re.escape(message)):
        read(file, email=column)


@pytest.mark.parametrize(
    "file",
    [
        fill("Name, Vorname;E-Mail", "{last}, {first};{email}"),
        fill("E-Mail;Name, Vorname", "{email};{last}, {first}"),
        fill('"Email", "Name"', '"{email}", "{name}"'),
        fill("Email (such as x@example.org),Name", "{email},{name}"),
        "Exported by hr@example.org on Monday\n" + fill("Name,Email", "{name},{email}"),
        "Members, as of Monday (questions to hr@example.org)\n\n" + fill("Name;Email", "{name};{email}"),
        "Contact:,hr@example.org\n" + fill("Name,Email", "{name},{email}"),
        "hr@example.org,,\n" + fill("Name,Email,Team", "{name},{email},A"),
    ],
)
def test_header_is_found(file):
    assert read_users(file) == [ANN, BOB]


def test_quotes_inside_a_cell_are_kept():
    assert read_users('Email, Name\nann@example.org, "Annie" Albers\n') == [ANN | {"name": '"Annie" Albers'}]


@pytest.mark.parametrize("header", ["Intervals", "Availability", "Your availability", "Verfügbarkeit"])
def test_weekly_availability_is_imported_unless_it_is_ambiguous(header):
    file = f"Name;Email;{header}\nAnn Albers;ann@example.org;Mon 0-1\nBob Baker;bob@example.org;Mon-Fri 9-12, 1-5\n"

    ann, bob = read(file)

    assert list(map(str, ann.hours)) == ["Mon 00:00-01:00"]
    assert bob.errors[0]["message"].startswith("'1-5' could be before or after noon.")


def test_availability_column_with_other_content_is_ignored():
    assert read_users(fill("Name,Email,Availability", "{name},{email},Full-time")) == [ANN, BOB]


@pytest.mark.parametrize("space", ["\u00a0", "\u202f"])
@pytest.mark.parametrize(
    "file",
    [
        "Name;Email;Intervals\nAnn;ann@example.org;Mon-Fri_9:00_AM_-_5:00_PM\n",
        "Name;Email;Time zone\nAnn;ann@example.org;W._Europe_Standard_Time\n",
        (
            '{"email": "ann@example.org", "name": "Ann", '
            '"availability": {"intervals": [{"day": "monday", "start": "9:00_AM", "end": "5:00_PM"}]}}'
        ),
    ],
)
def test_no_break_spaces_are_read_as_spaces(file, space):
    [row] = read(file.replace("_", space))

    assert ([row], row.errors) == (read(file.replace("_", " ")), [])


def test_vcard_work_email_comes_before_the_private_one():
    card = (
        "BEGIN:VCARD\nFN:Ann Albers\nEMAIL;TYPE=HOME:private@example.com\nEMAIL;TYPE=WORK:ann@example.org\nEND:VCARD\n"
    )

    assert read_users(card) == [ANN]
