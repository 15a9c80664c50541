name: Tests
on: [push, pull_request]
permissions: {contents: read}

jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 56 # twice the slowest time in common/manual/contributing/tests.md
    steps:
      - uses: actions/checkout@v7
        with: {fetch-depth: 0} # the compatibility tests start earlier releases
      - uses: actions/setup-python@v7
      - uses: actions/setup-node@v7
        with: {node-version-file: .node-version}
      - run: .ci/run

  containers:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
      - run: make test-compose

  mac:
    runs-on: macos-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
      - run: make .venv/run
      - name: Start the system, and send the first query of the README
        run: |
          make run &
          curl --silent --fail --retry 60 --retry-delay 1 --retry-connrefused http://localhost:8003/health
          .venv/bin/w2meet user-service seed_demo
          curl --silent --fail 'http://localhost:8003/suggestions?attendees=ann@example.org&attendees=bob@example.org&start=2030-01-07&timezone=Europe/Berlin' |
            grep 2030-01-07T10:00:00+01:00
