"""Count the requests that this process sends to Redis."""

from common.monitoring.metrics import _downstream_seconds


def count_round_trips() -> int:
    """Read only this metric, because rendering those of all routes takes longer than most tests."""
    [metric] = _downstream_seconds.collect()
    counts = {sample.labels["service"]: sample.value for sample in metric.samples if sample.name.endswith("_count")}
    return int(counts["redis"])
