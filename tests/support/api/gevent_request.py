"""Send a request with gevent, as gunicorn's workers do: `python -m tests.support.api.gevent_request URL SECONDS`."""

from gevent import monkey

monkey.patch_all()

import sys

from common.clients import ServiceClient
from common.exceptions import APIProblem


def main(url: str, seconds: str) -> None:
    """Print the response, or the type and detail of the problem."""
    try:
        sys.stdout.write(str(ServiceClient("neighbour", url, float(seconds)).request("POST", "/question", {})))
    except APIProblem as problem:
        sys.stdout.write(f"{type(problem).__name__}: {problem.detail}")


if __name__ == "__main__":
    main(*sys.argv[1:])
