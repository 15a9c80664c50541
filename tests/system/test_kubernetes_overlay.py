"""The operator's copy of compose/kubernetes/example, rendered without a cluster."""

import json
import re
from pathlib import Path

import kubernetes_validate
import pytest

from compose.launcher.config import SERVICES
from tests.support.system.kubernetes import GATEWAY, OVERLAYS, READER, REDIS, REGISTRY, Checkout, Cluster, Peer

pytestmark = pytest.mark.long


@pytest.fixture
def checkout(tmp_path: Path) -> Checkout:
    return Checkout(tmp_path)


def test_git_ignores_the_overlay(checkout: Checkout) -> None:
    assert checkout.find_changes() == []


@pytest.mark.parametrize("redis", OVERLAYS)
def test_example_changes_only_the_images(checkout: Checkout, redis: str) -> None:
    def format_without_images(cluster: Cluster) -> str:
        return re.sub(r'"image": "[^"]+/[^"]+"', "", json.dumps(cluster.manifests, indent=1))

    checkout.edit("- ../one-redis", f"- ../{redis}")

    assert format_without_images(checkout.render()) == format_without_images(Cluster(redis))


def test_overlay_sets_every_image_and_host_name(checkout: Checkout) -> None:
    checkout.edit('newTag: ".*"', 'newTag: "2.0"')
    checkout.edit("7-alpine", "7.4.10-alpine")
    checkout.edit("meet.example.org", "when.example.com")

    cluster = checkout.render()

    assert {name: cluster.container(name)["image"] for name in cluster.pods} == {
        **{name: f"{REGISTRY}/{name}:2.0" for name in (*SERVICES, GATEWAY)},
        READER: f"{REGISTRY}/user-service:2.0",
        REDIS: "redis:7.4.10-alpine",
    }
    assert "example.org" not in json.dumps(cluster.manifests)


def test_patches_work_when_they_are_uncommented(checkout: Checkout) -> None:
    checkout.edit("- ../one-redis", "- ../outside-redis")
    checkout.edit("# (- target|  )", r"\1")

    cluster = checkout.render()

    for manifest in cluster.manifests:
        kubernetes_validate.validate(manifest, kubernetes_validate.latest_version(), strict=True)
    assert cluster.get("Ingress", "w2meet")["spec"]["ingressClassName"] == "traefik"
    assert cluster.may_connect(cluster.peers["user-service"], Peer(address="10.1.0.1"), 26379)
    assert cluster.may_connect(cluster.peers[READER], Peer(address="10.2.0.25"), 587)
    for name in (*SERVICES, READER):
        assert cluster.container(name)["resources"]["limits"] == {"memory": "1Gi"}


def test_patch_raises_the_memory_of_redis(checkout: Checkout) -> None:
    checkout.edit("# (- target|  )", r"\1")

    cluster = checkout.render()

    assert cluster.environment(REDIS, {"REDIS_PASSWORD": "secret"})["REDIS_MAXMEMORY"] == "512mb"
    assert cluster.container(REDIS)["resources"]["limits"] == {"memory": "1280Mi"}
