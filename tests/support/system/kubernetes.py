"""The Kubernetes manifests, rendered as by `kubectl apply -k`, and the connections that they allow."""

import re
import shutil
import subprocess
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from ipaddress import ip_address, ip_network
from pathlib import Path
from typing import Any

import yaml

from compose.launcher import conda_forge
from tests.support.system.servers import ROOT

FOLDER = ROOT / "compose" / "kubernetes"
OVERLAYS = ("one-redis", "outside-redis")
OVERLAY_FILE = "compose/kubernetes/local/kustomization.yaml"
REGISTRY = "registry.example.net/meet"
NAME = "app.kubernetes.io/name"
NAMESPACE_NAME = "kubernetes.io/metadata.name"
GATEWAY, READER, REDIS = "gateway", "calendar-reader", "redis"
# Fields of a pod that Kubernetes puts into its environment.
FIELDS = {"metadata.namespace": "w2meet", "status.podIP": "10.244.0.7"}
# Variables that are only parts of others.
PARTS = {"NAMESPACE", "HOSTS"}
WORKLOADS = ("Deployment", "StatefulSet")

Manifest = dict[str, Any]


@dataclass(frozen=True)
class Peer:
    """One end of a connection: an address, or a pod. Without `namespace`, the pod is in the namespace of W2Meet."""

    labels: Mapping[str, str] = field(default_factory=dict)
    namespace: Mapping[str, str] | None = None
    address: str | None = None


class Cluster:
    """The manifests of one overlay: a folder in compose/kubernetes, or an absolute path."""

    def __init__(self, overlay: str | Path) -> None:
        kubectl = shutil.which("kubectl") or conda_forge.get_or_install("kubectl", "kubernetes-client")
        command = [kubectl, "kustomize", str(FOLDER / overlay)]
        rendered = subprocess.run(command, capture_output=True, text=True, check=False)
        assert rendered.returncode == 0, rendered.stderr
        self.manifests: list[Manifest] = list(yaml.safe_load_all(rendered.stdout))
        self.workloads = {manifest["metadata"]["name"]: manifest for kind in WORKLOADS for manifest in self.of(kind)}
        self.pods = {name: workload["spec"]["template"] for name, workload in self.workloads.items()}
        self.peers = {name: Peer(pod["metadata"]["labels"]) for name, pod in self.pods.items()}

    def of(self, kind: str) -> list[Manifest]:
        """Return all manifests of a kind."""
        return [manifest for manifest in self.manifests if manifest["kind"] == kind]

    def get(self, kind: str, name: str) -> Manifest:
        """Return the manifest with this kind and name."""
        (manifest,) = (manifest for manifest in self.of(kind) if manifest["metadata"]["name"] == name)
        return manifest

    def container(self, name: str) -> Manifest:
        """Return the only container of a pod."""
        (container,) = self.pods[name]["spec"]["containers"]
        return dict(container)

    def select_pods(self, selector: Manifest) -> list[str]:
        """Return the names of the pods that a label selector selects."""
        return [name for name, peer in self.peers.items() if selects(selector, peer.labels)]

    def environment(self, name: str, secrets: Mapping[str, str]) -> dict[str, str]:
        """Return the environment of a container, without that of its image."""
        env: dict[str, str] = {}
        container = self.container(name)
        for source in container.get("envFrom", []):
            env |= self.get("ConfigMap", source["configMapRef"]["name"])["data"]
        for variable in container.get("env", []):
            origin = variable.get("valueFrom", {})
            if "fieldRef" in origin:
                env[variable["name"]] = FIELDS[origin["fieldRef"]["fieldPath"]]
            elif "configMapKeyRef" in origin:
                reference = origin["configMapKeyRef"]
                env[variable["name"]] = self.get("ConfigMap", reference["name"])["data"][reference["key"]]
            elif "secretKeyRef" in origin:
                if (key := origin["secretKeyRef"]["key"]) in secrets or not origin["secretKeyRef"].get("optional"):
                    env[variable["name"]] = secrets[key]
            else:
                env[variable["name"]] = re.sub(r"\$\((\w+)\)", lambda found: env[found[1]], variable["value"])
        return env

    def secret_keys(self) -> set[str]:
        """Return the keys of the Secret that containers use."""
        variables = [variable for name in self.pods for variable in self.container(name).get("env", [])]
        references = [
            variable["valueFrom"]["secretKeyRef"]
            for variable in variables
            if "secretKeyRef" in variable.get("valueFrom", {})
        ]
        assert {reference["name"] for reference in references} == {"w2meet"}
        return {reference["key"] for reference in references}

    def may_connect(self, source: Peer, target: Peer, port: int, protocol: str = "TCP") -> bool:
        """Return whether the network policies of both ends allow a connection."""
        return self._allows("Egress", source, target, port, protocol) and self._allows(
            "Ingress", target, source, port, protocol
        )

    def _allows(self, direction: str, pod: Peer, other: Peer, port: int, protocol: str) -> bool:
        if pod.namespace is not None or pod.address is not None:
            return True  # our policies only concern our pods
        rules = [
            policy["spec"].get(direction.lower(), [])
            for policy in self.of("NetworkPolicy")
            if direction in policy["spec"]["policyTypes"] and selects(policy["spec"]["podSelector"], pod.labels)
        ]
        key = "to" if direction == "Egress" else "from"
        return not rules or any(
            any(_matches_peer(peer, other) for peer in rule[key])
            and any(_matches_port(port_spec, port, protocol) for port_spec in rule["ports"])
            for policy in rules
            for rule in policy
        )


class Checkout:
    """An operator's checkout, in which the example overlay has been copied as the manual says."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        shutil.copytree(ROOT / "compose", folder / "compose", ignore=shutil.ignore_patterns("local"))
        shutil.copy(ROOT / ".gitignore", folder)
        run("git init --quiet && git add .", folder)
        run(read_commands("cp "), folder)
        self.edit("REGISTRY", REGISTRY)

    def edit(self, pattern: str, replacement: str) -> None:
        """Replace every match of a regular expression in the overlay, which Git must ignore."""
        run(f"git check-ignore {OVERLAY_FILE}", self.folder)
        file = self.folder / OVERLAY_FILE
        text, count = re.subn(pattern, replacement, file.read_text())
        assert count, pattern
        file.write_text(text)

    def render(self) -> Cluster:
        return Cluster((self.folder / OVERLAY_FILE).parent)

    def find_changes(self) -> list[str]:
        """Return the changed and new files in compose/ that Git does not ignore."""
        return run("git ls-files --modified --others --exclude-standard compose", self.folder).split()


def read_commands(beginning: str) -> str:
    """Return the block of commands on the manual's page on Kubernetes that begins with this text."""
    blocks = re.findall(r"```sh\n(.*?)```", (ROOT / "common/manual/operating/kubernetes.md").read_text(), re.DOTALL)
    (commands,) = (block for block in blocks if block.startswith(beginning))
    return str(commands)


def run(commands: str, folder: Path = ROOT) -> str:
    """Run commands of a shell, and return their output. Fail with their errors."""
    script = ["bash", "-e", "-o", "pipefail", "-c", commands]
    result = subprocess.run(script, cwd=folder, capture_output=True, text=True, check=False)
    assert result.returncode == 0, f"{commands}\n{result.stdout}\n{result.stderr}"
    return result.stdout


def selects(selector: Manifest, labels: Mapping[str, str]) -> bool:
    """Return whether a LabelSelector matches these labels."""
    assert selector.keys() <= {"matchLabels", "matchExpressions"}
    expected = [(key, [value]) for key, value in selector.get("matchLabels", {}).items()]
    for expression in selector.get("matchExpressions", []):
        assert expression["operator"] == "In"
        expected.append((expression["key"], expression["values"]))
    return all(labels.get(key) in values for key, values in expected)


def find_pod_names(value: object) -> Iterator[str]:
    """Yield the names of pods in all selectors of a manifest."""
    if isinstance(value, dict):
        if value.get("key") == NAME:
            yield from value["values"]
        for key, child in value.items():
            yield from [child] if key == NAME else find_pod_names(child)
    elif isinstance(value, Iterable) and not isinstance(value, str):
        for child in value:
            yield from find_pod_names(child)


def _matches_peer(rule: Manifest, peer: Peer) -> bool:
    """Return whether a NetworkPolicyPeer matches this peer."""
    if block := rule.get("ipBlock"):
        if peer.address is None:
            return False
        address = ip_address(peer.address)
        return address in ip_network(block["cidr"]) and not any(
            address in ip_network(excluded) for excluded in block.get("except", [])
        )
    if peer.address is not None:
        return False
    if namespace := rule.get("namespaceSelector"):
        is_in_namespace = peer.namespace is not None and selects(namespace, peer.namespace)
    else:
        is_in_namespace = peer.namespace is None
    return is_in_namespace and selects(rule.get("podSelector", {}), peer.labels)


def _matches_port(rule: Manifest, port: int, protocol: str) -> bool:
    """Return whether a NetworkPolicyPort includes this port."""
    last = rule["endPort"] if "endPort" in rule else rule["port"]
    return rule.get("protocol", "TCP") == protocol and port in range(rule["port"], last + 1)
