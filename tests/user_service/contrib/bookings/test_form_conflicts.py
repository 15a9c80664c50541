"""The form of a booking after a 412."""

import re

from tests.support.meetings.events import hour
from tests.support.pages.browsable import FORM, HTML, read_controls

PATH = "/bookings/talk"


def test_form_marks_and_unfolds_what_someone_else_has_added(client, ann):
    talk = {"title": "Talk", "attendees": [ann["email"]], "if_free": False, **hour(9)}
    etag = client.put(PATH, talk, format="json")["ETag"]
    fields = read_controls(client.get(PATH, headers=HTML))
    assert client.put(PATH, talk | {"buffer": 15}, format="json").status_code == 200

    page = client.put(PATH, fields, format="multipart", headers=FORM | {"If-Match": etag})

    assert page.status_code == 412
    assert re.findall("Overwrites what is stored now: (.*?)<", page.text) == ["15"]
    assert '<details class="more-fields" open>' in page.text
    assert "data-stored" not in page.text
