"""Which of the hosts that a CalDAV server names are believed."""

import pytest

from tests.support.api.stub_server import StubServer, closed_port
from tests.support.calendars.calendar_providers import multistatus, response
from user_service.contrib.calendars.sandbox.clients.caldav_discovery import Location, discover_locations, list_calendars
from user_service.contrib.calendars.sandbox.clients.feed import FEED_LIMITS
from user_service.contrib.calendars.sandbox.clients.http import Fetcher
from user_service.contrib.calendars.sync import get_network_policy

pytestmark = [pytest.mark.quick, pytest.mark.usefixtures("calendar_keys")]


@pytest.mark.quick
@pytest.mark.parametrize("is_trusted", [True, False])
def test_only_a_trusted_server_can_name_another_host_for_the_password(
    stub_server: StubServer, is_trusted: bool
) -> None:
    with closed_port() as account_url, closed_port() as home:
        stub_server.behave = multistatus(
            response("/", f"<C:calendar-home-set><href>{home}/</href></C:calendar-home-set>")
        )
        fetcher = Fetcher(get_network_policy(), stub_server.url if is_trusted else account_url, None, FEED_LIMITS)

        [location] = discover_locations(fetcher, stub_server.url, None)

    assert location.urls == [f"{home}/"]
    assert fetcher.trusts(home) == is_trusted


@pytest.mark.quick
def test_calendar_on_another_host_than_its_home_is_ignored(stub_server: StubServer) -> None:
    calendar = "<resourcetype><C:calendar/></resourcetype>"
    fetcher = Fetcher(get_network_policy(), stub_server.url, None, FEED_LIMITS)
    with closed_port() as other:
        stub_server.behave = multistatus(response("/work/", calendar), response(f"{other}/work/", calendar))

        calendars = list_calendars(fetcher, Location([stub_server.url]), (), ())

    assert list(calendars) == [f"{stub_server.url}/work/"]
