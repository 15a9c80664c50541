"""With DEBUG=true, Django's error page lists all settings, and anyone can cause it with an unknown Host header."""

import re

import pytest
import requests
from cryptography.fernet import Fernet

from tests.support.system.servers import HOST, ROOT, TIMEOUT_SECONDS, Service, free_port

SECRET = "0pen5esame"
KEY = SECRET + Fernet.generate_key().decode()[len(SECRET) :]
# The calls that read a variable which holds a secret, or a URL which can hold one.
READS_SECRET = re.compile(
    r"""env\.(?:(?:\w*url|mail_server|issuer|secret_keys)\(\s*"(\w+)"|\w+\(\s*"(\w*(?:SECRET|PASSWORD|TOKEN|KEY)S?)")"""
)


def build_environment(address: str) -> dict[str, str]:
    """Return a value with SECRET for every variable that can hold one. Nothing listens at `address`."""
    texts = ["REDIS_PASSWORD", "REDIS_SENTINEL_PASSWORD", "W2MEET_TOKEN"]
    texts += [f"{name}_CLIENT_SECRET" for name in ("OIDC", "GOOGLE", "MICROSOFT")]
    urls = ["OIDC_ISSUER", "GOOGLE_URL", "MICROSOFT_URL", "USER_SERVICE_URL", "AVAILABILITY_SERVICE_URL"]
    urls += [f"{name}_SERVICE_PUBLIC_URL" for name in ("USER", "AVAILABILITY", "SUGGESTION")]
    return {
        **dict.fromkeys(texts, SECRET),
        **dict.fromkeys(urls, f"http://user:{SECRET}@{address}"),
        "CALENDAR_KEYS": KEY,
        "MAIL_URL": f"smtp://user:{SECRET}@{address}",
        "REDIS_URL": f"redis://user:{SECRET}@{address}/0",
    }


def test_every_variable_that_can_hold_a_secret_is_tested() -> None:
    sources = [path.read_text() for folder in ("common", "*_service") for path in ROOT.glob(f"{folder}/**/settings.py")]

    names = {"".join(groups) for source in sources for groups in READS_SECRET.findall(source)}

    assert {"REDIS_URL", "REDIS_PASSWORD"} < names <= build_environment(HOST).keys()


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "redis_url"),
    [
        ("user-service", "redis://user:{secret}@{address}/0"),
        ("user-service", "redis://{address}/0?password={secret}"),
        ("user-service", "redis+sentinel://:{secret}@{address}/main"),
        ("user-service", "redis+cluster://:{secret}@{address}?password={secret}"),
        ("availability-service", ""),
        ("suggestion-service", ""),
    ],
)
def test_error_page_shows_no_secret(name: str, redis_url: str) -> None:
    address = f"{HOST}:{free_port()}"
    environment = build_environment(address) | {"REDIS_URL": redis_url.format(secret=SECRET, address=address)}
    environment |= dict.fromkeys(["OIDC_CLIENT_ID", "GOOGLE_CLIENT_ID", "MICROSOFT_CLIENT_ID"], "w2meet")

    with Service(name, DEBUG="true", MAIL_FROM="meetings@example.org", WEB_CONCURRENCY="1", **environment) as service:
        for media_type in ("text/html", "text/plain"):
            headers = {"Host": "unknown.example", "Accept": media_type}
            page = requests.get(service.url, headers=headers, timeout=TIMEOUT_SECONDS).text

            assert "MAX_IN_FLIGHT" in page
            assert [line.strip()[:100] for line in page.splitlines() if SECRET in line] == []
