"""The cases of "Who owns a poll response" in the manual: the owner, what is checked, and what is reserved."""

import pytest

from tests.support.access import ANN
from tests.support.page_polls import Poll, open_browser, save

DORA, KEY, NINE = "dora@example.org", "d" * 24, "2030-01-07.09"
HOURS = [{"date": "2030-01-07", "start": "09:00", "end": "10:00"}]
FIRST_HOUR = ("09:00", "10:00")


@pytest.mark.parametrize(
    ("email", "steps", "times", "is_owner", "check", "is_reserved"),
    [
        (DORA, "marks, renames", FIRST_HOUR, False, 200, False),
        (DORA, "marks, renames elsewhere, new link", FIRST_HOUR, True, 200, True),
        (DORA, "marks", ("09:30", "10:30"), True, 409, False),
        (DORA, "sends intervals", FIRST_HOUR, False, 200, False),
        (DORA, "uses her week, is renamed, new link", FIRST_HOUR, True, 409, True),
        (DORA, "marks, is renamed, new link", FIRST_HOUR, False, 200, False),
        (DORA, "uses her week, marks elsewhere, renames", FIRST_HOUR, True, 200, True),
        (DORA, "marks logged out, marks", ("14:00", "15:00"), True, 409, True),
        (ANN, "marks, renames elsewhere", FIRST_HOUR, False, 200, False),
        (ANN, "sends her email, marks, new link", FIRST_HOUR, True, 200, True),
        (ANN, "sends her email, marks, renames", FIRST_HOUR, True, 200, True),
        (ANN, "sends her email, marks, renames, new link", FIRST_HOUR, False, 200, False),
        (ANN, "marks, new link", FIRST_HOUR, False, 200, False),
        (ANN, "uses her week, marks, renames", FIRST_HOUR, True, 200, True),
        (ANN, "uses her week, marks, new link", FIRST_HOUR, False, 200, False),
        (DORA, "uses her week, marks elsewhere, renames, new link", FIRST_HOUR, False, 200, False),
    ],
)
def test_response_behaves_as_the_manual_says(
    *, api_request, create_user, create_token, ann, root, email, steps, times, is_owner, check, is_reserved
):
    create_user(DORA, name="Dora")
    poll, token = Poll(api_request, ann), create_token(email)
    device, other_device = open_browser(KEY if email == DORA else "", token=token), open_browser(token=token)
    first_name = email.partition("@")[0].title()
    name = "Dee" if "rename" in steps else first_name
    actions = {
        "marks": lambda: save(device, poll.path, free=NINE),
        "marks elsewhere": lambda: save(other_device, poll.path, free=NINE),
        "marks logged out": lambda: save(open_browser(KEY), poll.path, name=first_name, free=NINE),
        "uses her week": lambda: save(device, poll.path, week=email),
        "sends intervals": lambda: poll.call("PUT", f"/people/{first_name}", {"intervals": HOURS}, token),
        "sends her email": lambda: poll.call("PUT", f"/people/{first_name}", {"email": email}, token),
        "renames": lambda: save(device, poll.path, name=name, sure="renamed"),
        "renames elsewhere": lambda: save(other_device, poll.path, name=name, sure="renamed"),
        "is renamed": lambda: poll.call("PUT", f"/people/{first_name}", {"name": name}),
        "new link": lambda: poll.call("POST", f"/people/{name}/key"),
    }
    slot = {bound: f"2030-01-07T{time}:00Z" for bound, time in zip(("start", "end"), times, strict=True)}

    for step in steps.split(", "):
        actions[step]()

    owner = poll.stored.get_participant(name).owner
    assert (owner and owner.email) == (email if is_owner else None)
    booking = {"title": "Interview", "attendees": [email], "if_free": False, **slot}
    assert api_request("PUT", "/bookings/interview", root, booking).status_code == 201
    assert api_request("PUT", f"/events/{poll.id}/slot", poll.key, slot | {"if_free": [name]}).status_code == check
    api_request("DELETE", "/bookings/interview", root)
    poll.schedule(**slot)
    busy = api_request("GET", f"/users/{email}/busy?start=2030-01-07&end=2030-01-08", token).json()["busy"]
    assert bool(busy) == is_reserved
