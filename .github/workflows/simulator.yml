name: simulator

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  simulate:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        options:
          - --threads 2
          - --threads 2 --self-managing
          - --threads 2 --resizing
          - --threads 2 --features none --voters 1
          - --applications
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: mvn -B -ntp -q -Dmaven.test.skip.exec package
      - name: Simulate fresh seeds for an hour
        run: jepsen-tests/bin/sim ${{ matrix.options }} --minutes 60
