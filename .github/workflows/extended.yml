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
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - name: Install etcd for the tests that compare with it
        run: |
          sudo systemctl mask etcd
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends etcd-server etcd-client
      - run: mvn -B -ntp verify -Pextended
