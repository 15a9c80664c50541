"""Pools as a parameter of GET."""

import pytest

from tests.support.pages.browsable import HTML, MARKUP, read_messages, read_text_area, send_query_form
from tests.support.scheduling.queries import FUTURE_DAY

PATH = "/availability/common"
A, B, C, D = (f"{name}@example.org" for name in "abcd")


@pytest.fixture(autouse=True)
def members(store_user):
    for name in "abcd":
        store_user(name, "monday 09-12")


@pytest.mark.parametrize(
    ("texts", "pools"),
    [
        ([f"{A},{B}", f"2 {C} {D}"], [(1, A, B), (2, C, D)]),
        ([f"{A}\n{B}\n{C}"], [(1, A, B, C)]),
        ([A, B], [(1, A), (1, B)]),
        ([f"2\n{A},\n{B},\n{C}"], [(2, A, B, C)]),
        ([f"{A}\r\n{B}\r\n \r\n{C}\r\n{D}"], [(1, A, B), (1, C, D)]),
        ([f"{A}\n\n{B}"], [(1, A), (1, B)]),
        ([f"{A}, {B},\n{C}, {D}"], [(1, A, B, C, D)]),
        ([f"2, {A}, {B}, \r\n{C}"], [(2, A, B, C)]),
        ([f"2 {A}\n{B},\n{C}"], [(2, A, B, C)]),
        ([f"{A}, {B},\n\n{C}, {D}"], [(1, A, B), (1, C, D)]),
        ([f"{A},{B},", C], [(1, A, B), (1, C)]),
    ],
)
def test_text_means_the_same_pools_in_a_url_and_after_the_form_has_tidied_it(client, texts, pools):
    expected = [{"attendees": list(members), "min_attendees": count} for count, *members in pools]

    direct = client.get(PATH, {"pools": texts, **FUTURE_DAY})
    page = send_query_form(client, PATH, {"pools": texts, **FUTURE_DAY})

    assert direct.json()["pools"] == page.data["pools"] == expected
    assert len(read_text_area(page, "pools").split("\n\n")) == len(pools)


@pytest.mark.parametrize(
    "text",
    [f"{A}, {B}\n{C}, {D}", f"{A}\n{B} {C}", f"{A}, {B},\n{C}\n{D}", f"1,{A}\n1,{B}", f"{MARKUP}\n{A}"],
)
def test_lines_that_may_be_one_pool_or_several_are_rejected_and_stay_in_the_form(client, text):
    query = {"pools": f"e@example.org\n\n{text}".replace("\n", "\r\n"), **FUTURE_DAY}

    [error] = client.get(PATH, query).json()["errors"]
    page = send_query_form(client, PATH, query)

    assert (error["field"], error["code"], page.status_code) == ("pools[1]", "invalid", 400)
    assert "blank line" in error["message"]
    assert error["message"] in read_messages(page, "alert")
    assert read_text_area(page, "pools") == f"e@example.org\n\n{text}"
    assert MARKUP not in page.text


def test_openapi_document_tells_generators_to_repeat_the_parameter(client):
    parameters = client.get("/schema", {"format": "json"}).json()["paths"][PATH]["get"]["parameters"]

    assert [parameter.get("explode") for parameter in parameters if parameter["name"] == "pools"] == [True]


def test_empty_control_leaves_no_parameter(client):
    assert client.get(PATH, {"attendees": A, "pools": " \r\n"}, headers=HTML)["Location"] == f"{PATH}?attendees={A}"


@pytest.mark.parametrize(
    ("texts", "field"),
    [
        ([f"3,{A},{B}"], "pools[0].min_attendees"),
        ([f"0,{A},{B}"], "pools[0].min_attendees"),
        (["2"], "pools[0].attendees"),
        ([f"2,{A},Bea"], "pools[0].attendees[1]"),
        ([f"{A},{B}", f"{A},{C}"], "pools"),
        ([f"1,{number}@example.org" for number in range(11)], "pools"),
        ([",".join(f"{number}@example.org" for number in range(51))], "attendees"),
        ([""], "attendees"),
    ],
)
def test_invalid_pool_has_one_error(client, texts, field):
    assert [error["field"] for error in client.get(PATH, {"pools": texts}).json()["errors"]] == [field]
