"""Count the requests that this process sends to Redis."""

import re

from common.monitoring.metrics import render_metrics


def count_round_trips() -> int:
    [count] = re.findall(r'w2meet_downstream_seconds_count{service="redis"} (\S+)', render_metrics().decode())
    return int(float(count))
