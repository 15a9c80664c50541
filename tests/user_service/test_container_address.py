"""Load balancers and Prometheus send a container's IP address as the Host, which ALLOWED_HOSTS cannot list."""

import pytest

MONITORING_PATHS = ["/health", "/health/live", "/metrics"]
ADDRESSES = ["172.18.0.5", "172.18.0.5:8001", "[fd00::5]", "[FD00::5]:8001"]


@pytest.mark.parametrize("host", ADDRESSES)
@pytest.mark.parametrize("path", MONITORING_PATHS)
def test_monitoring_is_served_at_an_ip_address(client, path, host):
    assert client.get(path, headers={"Host": host}).status_code == 200
    assert client.head(path, headers={"Host": host}).status_code == 200


def test_probe_that_accepts_html_can_ask_for_json(client):
    response = client.get("/health?format=json", headers={"Host": ADDRESSES[0], "Accept": "text/html"})

    assert response.json()["status"] == "healthy"


@pytest.mark.parametrize("host", ["172.18.0.5.example.org", "example.org", "[example.org]", "fd00:8001"])
@pytest.mark.parametrize("path", MONITORING_PATHS)
def test_monitoring_rejects_an_unknown_name(client, path, host):
    assert client.get(path, headers={"Host": host}).status_code == 400


@pytest.mark.parametrize("host", ADDRESSES)
@pytest.mark.parametrize("path", ["/", "/users", "/health/other"])
def test_other_paths_reject_an_ip_address(client, path, host):
    assert client.get(path, headers={"Host": host}).status_code == 400
