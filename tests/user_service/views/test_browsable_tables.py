"""The tables of the browsable API for users and overrides, and the ways from there."""

from datetime import UTC, datetime

import pytest

from tests.support.pages.browsable import (
    FORM,
    HTML,
    MARKUP,
    read_caption,
    read_controls,
    read_delete_question,
    read_links,
    read_row_links,
    read_rows,
)

OVERRIDES = "/users/ann@example.org/overrides"


def test_table_has_the_rows_and_the_next_page_that_the_truncated_json_lacks(client, create_user):
    emails = [create_user(f"{number:03}{'x' * 60}@example.org", name="N" * 100)["email"] for number in range(121)]

    page = client.get("/users?limit=120", headers=HTML)

    assert "Truncated" in page.text
    assert [row["Email"] for row in read_rows(page)] == emails[:120]
    assert read_caption(page) == "120 rows on this page."
    last_page = client.get(read_links(page)["Next page"], headers=HTML)
    assert [row["Email"] for row in read_rows(last_page)] == emails[120:]
    assert "Next page" not in read_links(last_page)


@pytest.mark.parametrize("name", [MARKUP, "https://example.org/login", "{0} {{ request }}"])
def test_name_stays_text_and_the_email_leads_to_the_user(client, create_user, name):
    email = create_user("o'b/r?#&@example.org", name=name, timezone="Asia/Tokyo")["email"]

    page = client.get("/users", headers=HTML)

    assert read_rows(page) == [{"Name": name, "Email": email, "Time zone": "Asia/Tokyo"}]
    [links] = read_row_links(page)
    assert list(links) == [email]
    assert client.get(links[email]).json()["name"] == name


@pytest.mark.usefixtures("ann")
def test_links_at_the_top_reach_the_curl_command_the_json_and_the_form(client):
    page = client.get("/users", headers=HTML)

    for label in ("curl and JSON", "POST form"):
        target = f'id="{read_links(page)[label].removeprefix("#")}"'
        assert page.text.index(label) < page.text.index("<table") < page.text.index(target)


def test_other_responses_have_no_table(client):
    empty, rejected = (client.get(url, headers=HTML) for url in ("/users", "/users?limit=0"))
    created = client.post("/users", {"email": "eve@example.org", "name": "Eve"}, format="json", headers=HTML)

    assert [page.status_code for page in (empty, rejected, created) if "<table" not in page.text] == [200, 400, 201]


@pytest.mark.usefixtures("ann")
def test_overrides_are_in_words_with_the_year_unless_it_is_this_one(client, time_machine):
    time_machine.move_to(datetime(2029, 12, 31, 23, 30, tzinfo=UTC))  # 2030 in Berlin
    client.put(f"{OVERRIDES}/2030-01-07", {"intervals": []}, format="json")
    client.put(f"{OVERRIDES}/2031-01-07", {"intervals": [{"start": "09:00", "end": "10:15"}]}, format="json")

    page = client.get(OVERRIDES, headers=HTML)

    assert read_rows(page) == [
        {"Date": "Mon 7 Jan", "Hours": "off"},
        {"Date": "Tue 7 Jan 2031", "Hours": "09:00-10:15"},
    ]
    assert read_caption(page) == "2 rows. Times are in Europe/Berlin."
    assert read_row_links(page)[0] == {"Mon 7 Jan": f"{OVERRIDES}/2030-01-07"}


@pytest.mark.usefixtures("ann")
def test_form_is_empty_after_a_range_is_saved_but_keeps_a_rejected_one(client):
    dates = {"from": "2030-01-07", "to": "2030-01-09"}

    saved = client.post(OVERRIDES, {**dates, "intervals": ""}, format="multipart", headers=FORM)
    rejected = client.post(OVERRIDES, {**dates, "intervals": "x"}, format="multipart", headers=FORM)

    assert (len(read_rows(saved)), read_controls(saved, "post")) == (3, {})
    assert read_controls(rejected, "post") == {**dates, "intervals": "x"}


@pytest.mark.usefixtures("ann")
def test_question_before_deleting_overrides_names_their_dates(client):
    client.put(f"{OVERRIDES}/2030-01-07", {"intervals": []}, format="json")

    one, many = (client.get(OVERRIDES + end, headers=HTML) for end in ("/2030-01-07", "?from=2030-01-01&to=2030-02-01"))

    assert read_delete_question(one) == "Delete the override of 2030-01-07?"
    assert read_delete_question(many) == "Delete all overrides from 2030-01-01 to 2030-02-01?"
