name: extended

on:
  schedule:
    - cron: '47 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: actions/setup-go@v6
        with:
          go-version-file: tools/bench/src/test/go/go.mod
          cache-dependency-path: tools/bench/src/test/go/go.sum
      - name: Install the programs that tests need
        run: |
          sudo systemctl mask etcd haproxy
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends etcd-server etcd-client faketime haproxy logrotate nftables strace python3-etcd3 python3-etcd3gw
      - run: tools/dist/all-tests 55b16dd78
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports
          path: target/all-tests/*/short
