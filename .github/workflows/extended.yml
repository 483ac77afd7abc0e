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
          java-version: 17
          cache: maven
      - uses: actions/setup-go@v6
        with:
          go-version-file: tools/bench/src/test/go/go.mod
          cache-dependency-path: tools/bench/src/test/go/go.sum
      - name: Install the programs that tests need
        run: |
          sudo systemctl mask etcd haproxy
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends etcd-server etcd-client haproxy logrotate strace python3-etcd3 python3-etcd3gw
      - run: tools/dist/all-tests a3e4d02e1
      - name: Upgrade from the last release of each earlier cluster format, and go back to it
        run: |
          for release in 182f6760 9eacf4c7; do
            git worktree add "$RUNNER_TEMP/$release" "$release"
            mvn -B -ntp -q -f "$RUNNER_TEMP/$release" -DskipTests package
            mvn -B -ntp -pl tools -am verify -Pextended -Dtest=RollbackTest -Dsurefire.failIfNoSpecifiedTests=false \
              -Dbalsa.previous="$RUNNER_TEMP/$release"
          done
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports
          path: |
            target/all-tests/*/short
            tools/target/surefire-reports
