"""W2Meet in a cluster of one node, installed with the commands of its manual. `tests/with-kubernetes` starts one."""

import os
import shutil
import subprocess
import uuid
from collections.abc import Callable
from itertools import product
from threading import Event, Thread, Timer
from typing import Any, Self

import pytest
import requests

from common import __version__
from compose.launcher.config import SERVICES
from tests.support.system.backups import BACKUP_CHECKS, Operator
from tests.support.system.certificates import create_server_context
from tests.support.system.containers import REDIS_IMAGE
from tests.support.system.documentation import read_first_token_command
from tests.support.system.kubernetes import NAME, READER, REGISTRY, Checkout, Cluster, read_commands, run
from tests.support.system.servers import eventually

pytestmark = pytest.mark.kubernetes

HOST = "meet.example.org"
PAUSE_IMAGE = "w2meet.local/pause:1"  # it holds the network of a pod
APPLY = "kubectl apply -k compose/kubernetes/local"
EMAILS = ["ann@example.org", "bob@example.org"]


def kubectl(command: str) -> str:
    return run(f"kubectl --namespace w2meet {command}")


class NetworkPlugin(Thread):
    """Lets pods connect as the policies say. As in other clusters, the rules of a new pod come a second late."""

    def __init__(self) -> None:
        super().__init__(daemon=True)
        self._pods: dict[str, str] = {}
        cluster = Cluster("one-redis")
        self._allowed = [
            (source, target, port)
            for source, target, port in product(cluster.peers, cluster.peers, (6379, 8000))
            if cluster.may_connect(cluster.peers[source], cluster.peers[target], port)
        ]
        run("iptables --new-chain PODS && iptables --insert FORWARD --jump PODS")

    def run(self) -> None:
        label = NAME.replace(".", r"\.")
        lines = f"{{.metadata.labels.{label}}} {{.status.podIP}}{{'\\n'}}"
        command = ["kubectl", "--namespace=w2meet", "get", "pods", "--watch", f"--output=jsonpath={lines}"]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as watch:
            for line in watch.stdout or ():
                name, address = line.removesuffix("\n").split(" ")
                if address and self._pods.get(address) != name:
                    self._pods[address] = name
                    Timer(1, self._write_rules).start()

    def _write_rules(self) -> None:
        pods = dict(self._pods)
        rules = [
            f"--append PODS --source {source} --destination {target} --protocol tcp --dport {port} --jump ACCEPT"
            for source, target in product(pods, pods)
            for port in (6379, 8000)
            if (pods[source], pods[target], port) in self._allowed
        ]
        established = "--append PODS --match conntrack --ctstate ESTABLISHED --jump ACCEPT"
        lines = ["*filter", ":PODS -", established, *rules, "--append PODS --jump DROP", "COMMIT", ""]
        subprocess.run(["iptables-restore", "--noflush"], input="\n".join(lines), text=True, check=True)


class Visitor(Thread):
    """Writes and reads continuously, and records acknowledged writes and failures."""

    def __init__(self, browser: requests.Session) -> None:
        super().__init__()
        self._is_over = Event()
        self._browser = browser
        self.stored: list[str] = []
        self.errors: list[str] = []

    def run(self) -> None:
        while not self._is_over.wait(0.1):
            email = f"{uuid.uuid4().hex}@example.org"
            if self._send("POST", "/users", json={"email": email, "name": "Eve"}):
                self.stored.append(email)
            self._send("GET", f"/suggestions?start=2030-01-07&attendees={','.join(EMAILS)}")

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *exc_info: object) -> None:
        self._is_over.set()
        self.join()

    def _send(self, method: str, path: str, **extra: Any) -> bool:
        try:
            response = self._browser.request(method, f"https://{HOST}{path}", timeout=60, **extra)
        except requests.RequestException as exc:
            self.errors.append(repr(exc))
            return False
        if not response.ok:
            self.errors.append(f"{method} {path} {response.status_code} {response.text}")
        return response.ok


def load_images() -> None:
    """Build the images as the manual says, and copy them to the cluster in place of a registry."""
    build = read_commands("registry=").replace("REGISTRY", REGISTRY).replace(" --push", "")
    run(f"export DOCKER_BUILDKIT=1\n{build}")
    run(f'printf \'FROM {REDIS_IMAGE}\\nENTRYPOINT ["sleep", "infinity"]\' | docker build --tag {PAUSE_IMAGE} -')
    images = run("docker image ls --format '{{.Repository}}:{{.Tag}}' " + f"'{REGISTRY}/*'").split()
    run(f"docker save {' '.join([*images, REDIS_IMAGE, PAUSE_IMAGE])} | ctr images import -")


def wait_for_pods() -> None:
    """Wait until all pods are ready, and none is left of an older version."""
    kubectl("rollout status deploy,statefulset --timeout 5m")


@pytest.fixture(scope="module")
def checkout(container_engine: None, tmp_path_factory: pytest.TempPathFactory) -> Checkout:
    """A checkout with the operator's overlay and certificate, beside a cluster that has the images."""
    if "KUBECONFIG" not in os.environ or not shutil.which("ctr"):
        pytest.skip("there is no cluster: tests/with-kubernetes starts one")
    checkout = Checkout(tmp_path_factory.mktemp("cluster"))
    checkout.edit("RATE_PER_MINUTE=.*", "RATE_PER_MINUTE=60000")
    create_server_context(checkout.folder, HOST)
    run("cp authority.pem cert.pem", checkout.folder)
    load_images()
    NetworkPlugin().start()
    return checkout


@pytest.fixture(scope="module")
def browser(checkout: Checkout) -> requests.Session:
    """A client with the first token. The manual's commands install the system, without a pause between them."""
    install = read_commands("kubectl apply").replace("INGRESS-CONTROLLER", "default").replace("TLS-FOLDER", ".")
    run(install, checkout.folder)
    token = run(read_first_token_command("Kubernetes")).split()[-1]
    run(read_commands("kubectl -n w2meet exec deploy/suggestion-service"))
    session = requests.Session()
    session.verify = str(checkout.folder / "authority.pem")
    session.trust_env = False
    session.headers["Authorization"] = f"Bearer {token}"
    week = {"intervals": [{"day": "monday", "start": "09:00", "end": "11:00"}]}
    for email in EMAILS:
        session.post(f"https://{HOST}/users", json={"email": email, "name": email}, timeout=60)
        assert session.put(f"https://{HOST}/users/{email}/availability", json=week, timeout=60).ok
    return session


def test_users_get_a_suggestion(browser: requests.Session) -> None:
    response = browser.get(f"https://{HOST}/suggestions?start=2030-01-07&attendees={','.join(EMAILS)}", timeout=60)

    assert response.json()["suggestions"] != [], response.text
    assert browser.get(f"https://{HOST}/start", timeout=60).ok
    assert browser.get(f"https://{HOST}/suggestions/health", timeout=60).ok


def test_last_step_of_an_upgrade_shows_the_version_of_every_image(browser: requests.Session) -> None:
    _, *deployments = kubectl("get deploy -o wide").splitlines()

    assert [f":{__version__} " in row for row in deployments] == [True] * len([*SERVICES, READER, "gateway"])


def find_pods() -> set[str]:
    return set(kubectl("get pods --output name").split())


def test_new_settings_reach_all_pods_and_no_request_fails(browser: requests.Session, checkout: Checkout) -> None:
    before = find_pods()
    with Visitor(browser) as visitor:
        checkout.edit("( +- )ADDITIONS=all", r"\g<0>\n\1LOG_LEVEL=WARNING")
        checkout.edit("CLIENT_TIMEOUT=.*", "CLIENT_TIMEOUT=13s")
        run(APPLY, checkout.folder)
        wait_for_pods()
        eventually(lambda: before & find_pods() == {"pod/redis-0"}, "the end of all old pods", seconds=300)

    assert len(visitor.stored) > 10
    assert visitor.errors == []
    assert checkout.find_changes() == []


def test_no_acknowledged_write_is_lost_when_pods_die(browser: requests.Session) -> None:
    with Visitor(browser) as visitor:
        for name in (*SERVICES, "gateway", "calendar-reader", "redis"):
            pod = kubectl(f"get pods --selector {NAME}={name} --output name").split()[0]
            kubectl(f"delete --force --grace-period 0 {pod}")
            stored_count = len(visitor.stored)
            eventually(
                lambda stored_count=stored_count: len(visitor.stored) > stored_count + 5,
                f"new users without a {name}",
                seconds=300,
            )
        wait_for_pods()

    assert [email for email in visitor.stored if not browser.get(f"https://{HOST}/users/{email}", timeout=60).ok] == []


@pytest.mark.parametrize("check", BACKUP_CHECKS)
def test_backups_work_as_documented(
    browser: requests.Session, checkout: Checkout, check: Callable[[Operator], None]
) -> None:
    exec_prefix = "kubectl -n w2meet exec -i redis-0 --"

    check(Operator("--kubernetes", checkout.folder, os.environ, exec_prefix, lambda: kubectl("logs redis-0 || true")))

    eventually(lambda: browser.get(f"https://{HOST}/users/{EMAILS[0]}", timeout=60).ok, "the stored user")
    eventually(lambda: not any("redis-data" in pod for pod in find_pods()), "the end of the helpers", pause_seconds=0.5)


@pytest.mark.usefixtures("browser")
def test_worker_idles_without_calendars(checkout: Checkout) -> None:
    """Keep this test last, because it leaves the system without most optional apps."""
    before = find_pods()
    checkout.edit("ADDITIONS=all", "ADDITIONS=openid")

    run(APPLY, checkout.folder)

    wait_for_pods()
    workers = [pod for pod in find_pods() - before if READER in pod]
    eventually(lambda: all("nothing to do" in kubectl(f"logs {pod}") for pod in workers), "idle workers")
    restarts = kubectl(f"get {' '.join(workers)} --output jsonpath={{..restartCount}}")
    assert restarts.split() == ["0", "0"]
