name: Weekly tests

on:
  schedule:
    - cron: "17 3 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    name: make ${{ matrix.target }}
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        target: [soak, mutants, test-all SHUFFLE=1]
    container:
      image: python:3.15-bookworm
      # The tests create network namespaces, and need an init process to reap killed workers.
      options: --init --privileged --shm-size=1g
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2 # .ci/install installs MinIO with it.
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/install
      - run: make ${{ matrix.target }}
        env:
          REQUIRE_SERVERS: "1"
