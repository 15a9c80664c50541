"""Which user a row of a member list or an address book describes."""

import pytest

from tests.support.system.commands import call

HOME, WORK = "home@example.org", "work@example.org"
CARD = "BEGIN:VCARD\nFN:{}\nEMAIL;TYPE=HOME:{}\nEMAIL;TYPE=WORK:{}\nEND:VCARD\n"
TWO_ADDRESSES = {
    "vcard": CARD.format("Kim Lee", HOME.upper(), WORK),
    "columns": f"Name,Personal Email,Work Email\nKim Lee,{HOME},{WORK}\n",
    "labels": f"Name,E-mail 1 - Label,E-mail 1 - Value,E-mail 2 - Value\nKim Lee,Home,{HOME},{WORK}\n",
    "one cell": f"Name,Email\nKim Lee,{WORK}; broken@; {HOME}\n",
}


def import_text(text, *options):
    return call("import_users", "-", *options, stdin=text)


def get_names(client):
    return {user["email"]: user["name"] for user in client.get("/users").json()["results"]}


@pytest.mark.parametrize("file", TWO_ADDRESSES.values(), ids=TWO_ADDRESSES)
@pytest.mark.parametrize(
    ("existing", "expected"),
    [([], {WORK: "Kim Lee"}), ([HOME], {HOME: "Kim Lee"}), ([HOME, WORK], {HOME: "Kim", WORK: "Kim Lee"})],
)
def test_address_that_already_is_a_user_is_preferred(client, file, existing, expected):
    for email in existing:
        client.post("/users", {"email": email, "name": "Kim"}, format="json")

    dry_run, result = import_text(file, "--dry-run"), import_text(file)

    assert get_names(client) == expected
    assert dry_run.out == f"Would be {result.out}"


@pytest.mark.parametrize("order", [1, -1])
def test_couple_with_one_home_address_stays_two_users(client, order):
    client.post("/users", {"email": HOME, "name": "Kim Lee"}, format="json")
    cards = [CARD.format("Sam Lee", HOME, "sam@example.org"), CARD.format("Kim Lee", HOME, WORK)]

    assert import_text("".join(cards[::order])).code == 0
    assert get_names(client) == {HOME: "Kim Lee", "sam@example.org": "Sam Lee"}


def test_address_of_another_person_in_the_row_is_never_used(client):
    client.post("/users", {"email": HOME, "name": "Pia Lee"}, format="json")

    import_text(f"Name,Email,Parent Email\nKim Lee,{WORK},{HOME}\n")

    assert get_names(client) == {HOME: "Pia Lee", WORK: "Kim Lee"}


@pytest.mark.parametrize("file", [f"name,email\n{{}},{HOME}\n{{}},{HOME}\n", CARD.format("{}", HOME, "") * 2])
def test_another_person_with_the_same_email_is_an_error(client, file):
    assert "has the same email, but another name." in import_text(file.format("Mia Albers", "Noah Albers")).err
    assert get_names(client) == {HOME: "Mia Albers"}
    for name in ("Mia Albers", "MIA  ALBERS", "Albers Mia"):
        assert import_text(file.format("Mia Albers", name)).code == 0


def test_siblings_are_distinguished_below_a_line_without_a_name():
    result = import_text(
        "Email,Nickname\neva@example.org,\neva@example.org,Mia\nx@example.org,\nEva@example.org,Noah\n"
    )

    assert result.out == "created 2, updated 0, unchanged 0, bad 1\n"
    assert "line 5: line 2 has the same email" in result.err


def test_list_with_the_email_of_a_third_party_renames_nobody(client):
    client.post("/users", {"email": HOME, "name": "Pia"}, format="json")

    assert import_text(f"Name,Parent Email\nKim Lee,{HOME}\n").code == 1
    assert get_names(client) == {HOME: "Pia"}


def test_empty_name_names_a_new_user_after_their_email_and_renames_nobody(client):
    client.post("/users", {"email": HOME, "name": "Pia"}, format="json")

    result = import_text(f"Name,Email\nAnn Albers,ann@example.org\n,bo.berg@example.org\n ,{HOME}\n")

    assert (result.code, result.out) == (0, "created 2, updated 0, unchanged 1, bad 0\n")
    assert get_names(client) == {HOME: "Pia", "ann@example.org": "Ann Albers", "bo.berg@example.org": "bo.berg"}
