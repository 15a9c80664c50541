"""The command list_users --without-calendars."""

import json

from tests.support.system.commands import call


def test_users_without_calendars_are_listed_in_pages(client):
    ann, bob, cyd, dee = (f"{name}@example.org" for name in ("ann", "bob", "cyd", "dee"))
    for email in (ann, bob, cyd, dee):
        client.post("/users", {"email": email, "name": "A name"}, format="json")
    for email in (ann, cyd):
        client.put(f"/users/{email}/calendars/work", {"kind": "busy", "intervals": []}, format="json")
    assert client.delete(f"/users/{cyd}/calendars/work").status_code == 204
    times = {"start": "2030-01-07T09:00:00Z", "end": "2030-01-07T10:00:00Z"}
    booking = {"title": "Plans", "attendees": [ann, dee], "if_free": False, **times}
    assert client.put("/bookings/plans", booking, format="json").status_code == 201

    first = call("list_users", "--without-calendars", "--limit", "2")
    assert [line.split("\t")[0] for line in first.out.splitlines()] == ["email", bob, cyd]
    assert first.err.startswith("There are more: --without-calendars --cursor ")
    rest = call("list_users", *first.err.split()[3:], "--json")
    assert [user["email"] for user in json.loads(rest.out)["results"]] == [dee]
    assert call("list_users", "--without-calendars", "--search", "ann@").out.count("\n") == 1
