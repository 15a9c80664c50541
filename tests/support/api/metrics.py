"""Read the metrics of a service."""

import requests
from prometheus_client.parser import text_string_to_metric_families

Labels = frozenset[tuple[str, str]]


def labels(**given: str) -> Labels:
    """Return the labels of a sample."""
    return frozenset(given.items())


def samples(url: str) -> dict[tuple[str, Labels], float]:
    """Return the value of each sample in a service's /metrics, by name and labels."""
    response = requests.get(f"{url}/metrics", timeout=30)
    assert response.status_code == 200, response.text
    families = text_string_to_metric_families(response.text)
    return {(entry.name, labels(**entry.labels)): entry.value for family in families for entry in family.samples}


def sample(url: str, name: str, **of: str) -> float | None:
    """Return the value of the sample with these labels, or None."""
    return samples(url).get((name, labels(**of)))
