"""The ETags of resources with several formats (RFC 9110, section 8.8.3)."""

from html import escape

import pytest

from tests.support.meetings.events import ANN, hour

JSON, HTML, ICS = "application/json", "text/html", "text/calendar"
USER = f"/users/{ANN}"
# For each path: its formats, and a request that changes it.
RESOURCES = {
    USER: ((JSON, HTML), "PATCH", {"name": "Anna"}),
    f"{USER}/availability": ((JSON, HTML, ICS), "PUT", {"intervals": []}),
    f"{USER}/sharing": ((JSON, HTML), "PUT", {"rule": "nobody"}),
    f"{USER}/overrides": ((JSON, HTML), "POST", {"from": "2030-02-02", "to": "2030-02-03", "intervals": []}),
    f"{USER}/overrides/2030-02-01": ((JSON, HTML), "PUT", {"intervals": [{"start": "09:00", "end": "10:00"}]}),
    "/bookings/one": ((JSON, HTML, ICS), "PUT", {"title": "Review", "attendees": [ANN], **hour(11)}),
    "EVENT": ((JSON, HTML, ICS), "PATCH", {"title": "Dinner"}),
    "EVENT/people/Dora": ((JSON, HTML), "PUT", {"intervals": []}),
}


@pytest.fixture
def send(api_request, book, lunch, answer, path):
    book("one", hour(9))
    answer(lunch, "Dora")
    api_request("PUT", f"{USER}/overrides/2030-02-01", {"intervals": []})

    def send(method, body=None, **headers):
        key = lunch.key if "EVENT" in path else None
        return api_request(method, path.replace("EVENT", lunch.path), body, key, **headers)

    return send


@pytest.mark.parametrize("path", RESOURCES)
def test_304_confirms_only_the_requested_format(send, path):
    formats, _, _ = RESOURCES[path]
    etags = {media_type: send("GET", Accept=media_type)["ETag"] for media_type in formats}

    confirmed = [
        (cached, requested)
        for cached in formats
        for requested in formats
        if send("GET", Accept=requested, **{"If-None-Match": etags[cached]}).status_code == 304
    ]

    assert confirmed == [(media_type, media_type) for media_type in formats if media_type != HTML]
    assert f'<b>ETag:</b> <span class="lit">{escape(etags[JSON])}<' in send("GET", Accept=HTML).text


@pytest.mark.parametrize("path", RESOURCES)
def test_caches_must_revalidate_every_format_and_store_no_page(send, path):
    formats, method, body = RESOURCES[path]

    for media_type in formats:
        response = send("GET", Accept=media_type)
        revalidated = send("GET", Accept=media_type, **{"If-None-Match": response["ETag"]})

        expected = "no-store" if media_type == HTML else "no-cache"
        assert (response.get("Cache-Control"), revalidated.get("Cache-Control")) == (expected, expected)
    assert send(method, body)["Cache-Control"] == "no-cache"


@pytest.mark.parametrize(
    ("path", "media_type"),
    [(path, media_type) for path, (formats, _, _) in RESOURCES.items() for media_type in formats],
)
def test_etag_of_any_format_allows_one_change(send, path, media_type):
    _, method, body = RESOURCES[path]
    etag = send("GET", Accept=media_type)["ETag"]
    compressed = f'W/{etag[:-1]}-gzip"'

    assert send(method, body, **{"If-None-Match": etag}).status_code == 412
    assert [send(method, body, **{"If-Match": compressed}).status_code for _ in range(2)] == [200, 412]
