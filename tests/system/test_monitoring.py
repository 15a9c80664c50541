"""The alerts in compose/monitoring, in a real Prometheus that scrapes a real service."""

import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import requests
import yaml

from tests.support.system.debian import unpack
from tests.support.system.servers import HOST, ROOT, TIMEOUT_SECONDS, Redis, Server, Service, eventually, free_port
from tests.support.system.worker import Worker

pytestmark = pytest.mark.long

FOLDER = ROOT / "compose" / "monitoring"
NEW_USER = {"email": "eve@example.org", "name": "Eve"}


@pytest.fixture(scope="module")
def programs() -> Path:
    """The folder with Prometheus and promtool."""
    return unpack("prometheus", "prometheus") / "usr" / "bin"


class Prometheus(Server):
    """A Prometheus with our configuration, which scrapes one service, and every second."""

    def __init__(self, programs: Path, folder: Path, service: Service) -> None:
        configuration: dict[str, Any] = yaml.safe_load((FOLDER / "prometheus.yml").read_text())
        configuration["global"] = {"scrape_interval": "1s", "evaluation_interval": "1s"}
        configuration["rule_files"] = [str(FOLDER / "alerts.yml")]
        configuration["scrape_configs"][0]["static_configs"] = [{"targets": [service.url.removeprefix("http://")]}]
        del configuration["scrape_configs"][0]["dns_sd_configs"]
        file = folder / "prometheus.yml"
        file.write_text(yaml.safe_dump(configuration))
        address = f"{HOST}:{free_port()}"
        self.url = f"http://{address}"
        options = [f"--config.file={file}", f"--storage.tsdb.path={folder}/data", f"--web.listen-address={address}"]
        super().__init__([str(programs / "prometheus"), *options])

    def call_api(self, path: str, **query: str) -> Any:
        """Return the data of a query to its API."""
        return requests.get(f"{self.url}/api/v1/{path}", query, timeout=TIMEOUT_SECONDS).json()["data"]

    def ready(self) -> bool:
        """Return whether it has scraped the service."""
        try:
            return bool(self.call_api("query", query="w2meet_info")["result"])
        except requests.RequestException:
            return False

    def alerts(self) -> set[str]:
        """Return the names of the alerts whose condition holds, also those that wait for its duration."""
        return {alert["labels"]["alertname"] for alert in self.call_api("alerts")["alerts"]}


@pytest.fixture
def redis(tmp_path: Path) -> Iterator[Redis]:
    with Redis(tmp_path, None, "--maxmemory", "100mb") as running:
        yield running


def test_alerts_report_what_is_wrong(redis: Redis, programs: Path, tmp_path: Path) -> None:
    with Service("user-service", REDIS_URL=redis.url) as users, Prometheus(programs, tmp_path, users) as prometheus:
        eventually(lambda: prometheus.alerts() == {"WorkerStopped"}, "an alert about the missing worker")
        with Worker(redis.url):
            eventually(lambda: not prometheus.alerts(), "an end of all alerts")
        with redis.client() as client:
            client.config_set("maxmemory", client.info("memory")["used_memory"] // 2)
        for _ in range(3):
            assert requests.post(f"{users.url}/users", json=NEW_USER, timeout=TIMEOUT_SECONDS).status_code == 503
        eventually(lambda: {"RedisWarning", "RedisFillsUp"} <= prometheus.alerts(), "alerts about a full Redis")

        redis.stop()
        eventually(lambda: "NoRedis" in prometheus.alerts(), "an alert about a lost Redis")

        users.stop()
        eventually(lambda: "Down" in prometheus.alerts(), "an alert about a lost service")


# Each case has one sample per minute, the minute of the evaluation, and the alert.
CASES = {
    "first bug": ({'w2meet_request_seconds_count{status="500"}': "_x20 1x9"}, 22, "Bug"),
    "few requests": (
        {
            'w2meet_request_seconds_count{status="200"}': "50x40",
            'w2meet_request_seconds_count{status="503"}': "0x20 1 2 3x20",
        },
        25,
        "Refusals",
    ),
    "undelivered invitation": ({"w2meet_mail_waiting": "1x90"}, 70, "MailWaits"),
    "stopped worker": ({"w2meet_worker_up": "1x20 0x10"}, 23, "WorkerStopped"),
    "one of five calendars fails": (
        {"w2meet_calendars_scheduled": "5x90", "w2meet_calendars_failing": "0x20 1x70"},
        55,
        "CalendarsFailing",
    ),
    "180 of 10,000 calendars start failing": (
        {"w2meet_calendars_scheduled": "10000x200", "w2meet_calendars_failing": "50x130 230x70"},
        165,
        "CalendarsFailing",
    ),
    "different time zone rules": (
        {'w2meet_info{version="1.3",tzdata="2026a"}': "1x90", 'w2meet_info{version="1.3",tzdata="2026b"}': "1x90"},
        70,
        "SeveralVersions",
    ),
    "unfinished upgrade": (
        {'w2meet_info{version="1.2"}': "1x90", 'w2meet_info{version="1.3"}': "1x90"},
        70,
        "SeveralVersions",
    ),
}


@pytest.mark.parametrize("case", CASES)
def test_alerts_fire_on_small_systems(programs: Path, case: str, tmp_path: Path) -> None:
    series, minute, alert = CASES[case]
    expected = {"alertname": alert, "eval_time": f"{minute}m", "exp_alerts": [{}]}
    if alert == "Bug":
        expected["exp_alerts"] = [{"exp_labels": {"status": "500"}}]
    test = {
        "interval": "1m",
        "input_series": [{"series": name, "values": values} for name, values in series.items()],
        "alert_rule_test": [expected, expected | {"eval_time": "10m", "exp_alerts": []}],
    }
    file = tmp_path / "test.yml"
    file.write_text(yaml.safe_dump({"rule_files": [str(FOLDER / "alerts.yml")], "tests": [test]}))

    result = subprocess.run([programs / "promtool", "test", "rules", file], capture_output=True, text=True, check=False)

    assert result.returncode == 0, result.stdout + result.stderr


def test_manual_explains_every_alert() -> None:
    rules = yaml.safe_load((FOLDER / "alerts.yml").read_text())["groups"][0]["rules"]
    manual = (ROOT / "common/manual/operating/monitoring.md").read_text()

    assert all(f"| `{rule['alert']}` |" in manual for rule in rules)
