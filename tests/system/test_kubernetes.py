"""The manifests in compose/kubernetes, rendered as `kubectl apply -k` does, without a cluster."""

import re
from contextlib import closing

import kubernetes_validate
import pytest
import requests
import yaml

from compose.launcher.config import SERVICES, env_name
from tests.support.system.kubernetes import FIELDS, GATEWAY, PARTS, READER, REDIS, Cluster, Manifest, find_pod_names
from tests.support.system.servers import HOST, ROOT, Service, eventually, free_port

pytestmark = pytest.mark.long

OLDEST_KUBERNETES = "1.30"
GUIDE = ROOT / "common/manual/operating/kubernetes.md"
SECRETS = {
    "REDIS_PASSWORD": "a secret of its own",
    "REDIS_URL": f"redis+sentinel://w2meet:a-secret-of-its-own@{HOST}:{free_port()}/meet",
    "REDIS_SENTINEL_PASSWORD": "a secret of Sentinels",
    "OIDC_CLIENT_SECRET": "another secret",
    "GOOGLE_CLIENT_SECRET": "another secret",
    "MICROSOFT_CLIENT_SECRET": "another secret",
    "CALENDAR_KEYS": "S" * 43 + "=",
    "MAIL_URL": "smtp://localhost",
}
# Compose sets these itself, or has no use for them.
WITHOUT_EXAMPLE = {
    *("USER_SERVICE", "AVAILABILITY_SERVICE", "SUGGESTION_SERVICE"),
    *("USER_SERVICE_URL", "AVAILABILITY_SERVICE_URL", "REDIS_URL", "REDIS_SENTINEL_PASSWORD", "REDIS_REPLICAS"),
    *("FORWARDED_ALLOW_IPS", "HAS_GATEWAY", "REDISCLI_AUTH"),
    *("HEALTH_BIND", "USER_SERVICE_BIND", "AVAILABILITY_SERVICE_BIND", "SUGGESTION_SERVICE_BIND"),
}
# Settings of Compose that a cluster does not need.
EXAMPLES_OF_COMPOSE = {
    "DEBUG",
    "PUBLISH_ADDRESS",
    "REDIS_MEMORY_LIMIT",
    "SERVICE_MEMORY_LIMIT",
    *(env_name(name, "PORT") for name in SERVICES),
}


def sources(name: str) -> str:
    """Return the text of everything that reads the environment of a container."""
    if name == GATEWAY:
        return (ROOT / "compose" / "haproxy.cfg").read_text()
    service = "user_service" if name == READER else name.replace("-", "_")
    files = [file for folder in ("common", service) for file in (ROOT / folder).rglob("*.py")]
    return "".join(file.read_text() for file in [*files, ROOT / "compose" / "gunicorn.conf.py"])


@pytest.mark.parametrize("version", [OLDEST_KUBERNETES, kubernetes_validate.latest_version()])
def test_manifests_match_the_schemas_of_kubernetes(cluster: Cluster, version: str) -> None:
    for manifest in cluster.manifests:
        kubernetes_validate.validate(manifest, version, strict=True)


def test_validation_finds_a_misspelled_name(one_redis: Cluster) -> None:
    service = one_redis.get("Service", "user-service")
    port, *_ = service["spec"]["ports"]

    with pytest.raises(kubernetes_validate.ValidationError, match="tragetPort"):
        kubernetes_validate.validate(
            service | {"spec": {"ports": [port | {"tragetPort": 1}]}}, OLDEST_KUBERNETES, strict=True
        )


def test_everything_is_in_one_namespace(cluster: Cluster) -> None:
    (namespace,) = cluster.of("Namespace")

    assert {manifest["metadata"].get("namespace") for manifest in cluster.manifests if manifest != namespace} == {
        namespace["metadata"]["name"]
    }


def test_selectors_select_the_pods_of_their_name(cluster: Cluster) -> None:
    for name, workload in cluster.workloads.items():
        assert cluster.select_pods(workload["spec"]["selector"]) == [name]
    for service in cluster.of("Service"):
        name = service["metadata"]["name"].removesuffix("-pods")
        assert cluster.select_pods({"matchLabels": service["spec"]["selector"]}) == [name]
    for budget in cluster.of("PodDisruptionBudget"):
        assert cluster.select_pods(budget["spec"]["selector"]) == [budget["metadata"]["name"]]
    for policy in cluster.of("NetworkPolicy"):
        assert set(find_pod_names(policy)) <= cluster.pods.keys(), policy["metadata"]["name"]


def test_autoscaled_deployments_set_no_replicas(cluster: Cluster) -> None:
    targets = {scaler["spec"]["scaleTargetRef"]["name"] for scaler in cluster.of("HorizontalPodAutoscaler")}

    assert targets == SERVICES.keys()
    assert all(
        ("replicas" in workload["spec"]) == (name not in targets) for name, workload in cluster.workloads.items()
    )


def test_ports_and_addresses_exist(cluster: Cluster) -> None:
    port_names = {
        name: {port_spec["name"] for port_spec in cluster.container(name).get("ports", [])} for name in cluster.pods
    }
    ports = {manifest["metadata"]["name"]: manifest["spec"]["ports"] for manifest in cluster.of("Service")}
    for name, service_ports in ports.items():
        assert {port["targetPort"] for port in service_ports} <= port_names[name.removesuffix("-pods")]
    for name in cluster.pods:
        probes = [value for key, value in cluster.container(name).items() if key.endswith("Probe")]
        assert {probe["httpGet"]["port"] for probe in probes if "httpGet" in probe} <= port_names[
            name.removesuffix("-pods")
        ]
        for value in cluster.environment(name, SECRETS).values():
            for host, number in re.findall(r"^(?:\w+://)?([\w-]+)(?:\.w2meet\.svc\.cluster\.local)?:(\d+)", value):
                assert int(number) in {port["port"] for port in ports[host]}, value


def test_gateway_sees_each_pod_of_a_service(cluster: Cluster) -> None:
    """The name of a headless Service resolves to all pods. Another one hides them, and with them a lost one."""
    for setting in ("USER_SERVICE", "AVAILABILITY_SERVICE", "SUGGESTION_SERVICE"):
        host, _, port = cluster.environment(GATEWAY, SECRETS)[setting].partition(":")
        service = cluster.get("Service", host.partition(".")[0])["spec"]
        assert (service["clusterIP"], port) == ("None", "8000")


def test_ingress_routes_the_hosts_of_the_settings(cluster: Cluster) -> None:
    (ingress,) = cluster.of("Ingress")
    env = cluster.environment("user-service", SECRETS)
    ports = {port["name"]: port["port"] for port in cluster.get("Service", GATEWAY)["spec"]["ports"]}
    destinations = {
        f"https://{rule['host']}": ports[path["backend"]["service"]["port"]["name"]]
        for rule in ingress["spec"]["rules"]
        for path in rule["http"]["paths"]
    }

    (address,) = {env[env_name(name, "PUBLIC_URL")] for name in SERVICES}
    assert destinations == {address: SERVICES["user-service"]}, "the port that has the paths of all services"
    hosts = [rule["host"] for rule in ingress["spec"]["rules"]]
    assert ingress["spec"]["tls"][0]["hosts"] == hosts
    assert set(hosts) < set(env["ALLOWED_HOSTS"].split(","))


def test_settings_are_those_of_compose(cluster: Cluster) -> None:
    usual, _, _ = (ROOT / "compose" / ".env.example").read_text().partition("# --- Rarely changed")
    examples = set(re.findall(r"^(\w+)=", usual, re.MULTILINE))
    settings = set().union(*(cluster.environment(name, SECRETS) for name in cluster.pods)) - PARTS

    assert settings - examples <= WITHOUT_EXAMPLE
    of_redis = set() if REDIS in cluster.pods else {"REDIS_PASSWORD", "REDIS_MAXMEMORY"}
    assert examples - settings == EXAMPLES_OF_COMPOSE | of_redis


def test_containers_get_only_settings_that_they_read(cluster: Cluster) -> None:
    public_urls = {env_name(name, "PUBLIC_URL") for name in SERVICES}  # the sources put these names together
    gunicorn_settings = {"FORWARDED_ALLOW_IPS"}
    for name in cluster.pods.keys() - {REDIS}:
        read = set(re.findall(r"\w+", sources(name))) | public_urls | gunicorn_settings
        names = cluster.environment(name, SECRETS).keys() - PARTS
        assert names <= read, f"{name}: {names - read}"


def test_secrets_are_referenced_and_documented(cluster: Cluster) -> None:
    assert not cluster.of("Secret")
    redis_keys = {"REDIS_PASSWORD"} if REDIS in cluster.pods else {"REDIS_URL", "REDIS_SENTINEL_PASSWORD"}
    assert cluster.secret_keys() == {
        *redis_keys,
        *("OIDC_CLIENT_SECRET", "GOOGLE_CLIENT_SECRET", "MICROSOFT_CLIENT_SECRET", "CALENDAR_KEYS", "MAIL_URL"),
    }
    assert {key for key in cluster.secret_keys() if f"`{key}`" in GUIDE.read_text()} == cluster.secret_keys()


def test_worker_and_user_service_have_the_same_settings(cluster: Cluster) -> None:
    service, reader = (cluster.environment(name, SECRETS) for name in ("user-service", READER))

    assert service.keys() - reader.keys() - PARTS == {"FORWARDED_ALLOW_IPS", "HAS_GATEWAY", "OIDC_CLIENT_SECRET"}
    # The worker serves no requests, so it needs no host names.
    assert {name for name in reader if reader[name] != service[name]} == {"ALLOWED_HOSTS"}


@pytest.mark.parametrize("name", SERVICES)
def test_service_becomes_ready_without_its_dependencies(cluster: Cluster, name: str) -> None:
    probe = cluster.container(name)["readinessProbe"]["httpGet"]
    closed_address = f"{HOST}:{free_port()}"
    # The host names of a cluster do not resolve here.
    env = {
        key: re.sub(r"(?<=//)(redis|[a-z]+-service):\d+", closed_address, value)
        for key, value in (cluster.environment(name, SECRETS) | {"MAIL_FROM": "meet@example.org"}).items()
    }

    with closing(Service(name, None, **env).start()) as service:
        eventually(lambda: send_request(service, probe) == 200, f"a response to {probe}")
        assert send_request(service, probe | {"path": "/health"}) == 503
        by_address = [{"name": "Host", "value": f"{FIELDS['status.podIP']}:8000"}]
        assert send_request(service, {"path": "/metrics", "httpHeaders": by_address}) == 200


def send_request(service: Service, probe: Manifest) -> int | None:
    """Send a probe as a node does, and return the status, or None if there is no response."""
    headers = {header["name"]: header["value"] for header in probe["httpHeaders"]}
    try:
        return requests.get(service.url + probe["path"], headers=headers, timeout=30).status_code
    except requests.ConnectionError:
        return None


def test_pods_have_minimal_privileges(cluster: Cluster) -> None:
    (namespace,) = cluster.of("Namespace")
    assert namespace["metadata"]["labels"]["pod-security.kubernetes.io/enforce"] == "restricted"
    for name, pod in cluster.pods.items():
        spec, container = pod["spec"], cluster.container(name)
        assert spec["securityContext"]["runAsNonRoot"], name
        assert spec["securityContext"]["seccompProfile"] == {"type": "RuntimeDefault"}, name
        assert (spec["automountServiceAccountToken"], spec["enableServiceLinks"]) == (False, False), name
        assert container["securityContext"] == {
            "allowPrivilegeEscalation": False,
            "readOnlyRootFilesystem": True,
            "capabilities": {"drop": ["ALL"]},
        }, name
        assert {"cpu", "memory"} == container["resources"]["requests"].keys(), name
        assert "memory" in container["resources"]["limits"], name


def test_images_are_those_of_compose_and_do_not_run_as_root(cluster: Cluster) -> None:
    stages = (ROOT / "compose" / "Dockerfile").read_text().split("\nFROM ")
    users = {
        stage.split()[2]: match[1] for stage in stages if (match := re.search(r"^USER (\S+)", stage, re.MULTILINE))
    }
    assert users.keys() == {"gateway", "service"}
    for name in cluster.pods.keys() - {REDIS}:
        image = cluster.container(name)["image"].rpartition("/")[2].partition(":")[0]
        assert image == (GATEWAY if name == GATEWAY else name.replace(READER, "user-service"))
        user = cluster.pods[name]["spec"]["securityContext"].get("runAsUser", users.get(image, users["service"]))
        assert re.fullmatch(r"[1-9]\d*(:\d+)?", str(user)), f"the cluster cannot see that {user} is not root"


def test_redis_is_configured_as_in_compose(one_redis: Cluster) -> None:
    compose: Manifest = yaml.safe_load((ROOT / "compose" / "compose.yaml").read_text())["services"][REDIS]
    container = one_redis.container(REDIS)
    volumes = {volume["name"]: volume for volume in one_redis.pods[REDIS]["spec"]["volumes"]}
    configuration = one_redis.get("ConfigMap", volumes["configuration"]["configMap"]["name"])

    assert configuration["data"]["redis.conf"] == (ROOT / "compose" / "redis.conf").read_text()
    assert container["image"] == compose["image"]
    options = [
        re.sub(r"\$\{(\w+):-.*\}", r"$(\1)", word).replace("/etc/", "/etc/redis/") for word in compose["command"]
    ]
    assert container["args"] == options


def test_grace_period_is_long_enough_for_a_graceful_stop(cluster: Cluster) -> None:
    settings = (ROOT / "compose" / "gunicorn.conf.py").read_text()
    gunicorn = sum(
        int(match) for match in re.findall(r"^(?:graceful_timeout|keepalive) = (\d+)", settings, re.MULTILINE)
    )
    (haproxy,) = re.findall(r"hard-stop-after (\d+)s", (ROOT / "compose" / "haproxy.cfg").read_text())
    for name, seconds in {**dict.fromkeys(SERVICES, gunicorn), GATEWAY: int(haproxy)}.items():
        pause = cluster.container(name)["lifecycle"]["preStop"]["sleep"]["seconds"]
        assert pause + seconds < cluster.pods[name]["spec"]["terminationGracePeriodSeconds"], name
