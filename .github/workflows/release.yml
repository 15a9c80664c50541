name: Release check
on:
  schedule:
    - cron: "17 3 * * 1" # Mondays, 03:17 UTC
  workflow_dispatch:
permissions: {contents: read}

jobs:
  release:
    runs-on: ubuntu-latest
    timeout-minutes: 260 # twice the slowest time in common/manual/contributing/tests.md
    # The check installs Debian's packages, and starts its own Docker and Kubernetes with their data in /tmp.
    container: {image: "debian:12", options: --privileged --init --volume /tmp}
    steps:
      - run: apt-get update && apt-get install --yes bzip2 ca-certificates curl git iproute2 procps python3-venv
      - uses: actions/checkout@v7
        with: {fetch-depth: 0} # the compatibility tests start earlier releases
      - uses: actions/setup-node@v7
        with: {node-version-file: .node-version}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none}
      - run: git config --global --add safe.directory '*'
      - run: .ci/release
