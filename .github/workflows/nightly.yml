# Looks for rare bugs every night: with new seeds, and with Kubernetes, Jepsen and Maelstrom.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  campaign:
    runs-on: ubuntu-24.04
    timeout-minutes: 220
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: "25", cache: maven}
      # At a timeout only the step's own process gets a signal. With exec the campaign reports.
      - run: exec ./apex sim --minutes 180 --dir campaigns/nightly --html nightly.html
      # Each failing seed, with its build and its shrunk scenario. `./apex sim --merge` reads this folder.
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: campaign-${{ github.sha }}
          path: campaigns/nightly
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: page-${{ github.sha }}
          path: nightly.html

  mutants:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: exec ./apex mutants --manual docs/reference/mutants.md

  kubernetes:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: "25", cache: maven}
      - uses: ./.github/languages
      - run: .ci/long soak

  spark:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      # No cache, because the other jobs would share it, and download Spark with it.
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: "25"}
      - run: .ci/spark
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: spark-${{ github.sha }}
          path: target/spark-test/*.*

  jepsen:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        options:
          - --workload register --nemesis corruption,kill,partition
          - --workload counter --nemesis all
          - --workload list-append --nemesis membership,partition
          - --workload list-append --nemesis partition,kill,pause --etcd
          - --workload list-append --nemesis partition,kill,pause --groups 4
          - --workload batch --nemesis partition,kill,pause --groups 4
          - --workload lock --nemesis partition,kill,pause
          - --workload watch --nemesis partition,kill
          - --workload keyspace --nemesis partition
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: "25", cache: maven}
      - uses: ./.github/languages
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends leiningen gnuplot-nox graphviz
      # Built without sudo, to use the Maven cache.
      - run: ./apex dist --output apexkv.tar.gz
      - run: sudo JAVA_HOME="$JAVA_HOME" jepsen/run --archive apexkv.tar.gz --time-limit 300 ${{ matrix.options }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: jepsen-${{ strategy.job-index }}-${{ github.sha }}
          path: jepsen/store/apexkv*

  maelstrom:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        workload: [lin-kv, txn-list-append, txn-rw-register]
        groups: [1]
        include:
          - {workload: txn-list-append, groups: 4}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends gnuplot-nox graphviz
      - run: gh release download v0.2.4 --repo jepsen-io/maelstrom --pattern maelstrom.tar.bz2 --output - | tar -xj -C "$RUNNER_TEMP"
        env:
          GH_TOKEN: ${{ github.token }}
      - run: ./apex --help
      - run: >-
          "$RUNNER_TEMP/maelstrom/maelstrom" test -w ${{ matrix.workload }} --bin maelstrom/apex-maelstrom --node-count 5
          --time-limit 240 --rate 100 --concurrency 4n --nemesis partition --nemesis-interval 6 -- --groups ${{ matrix.groups }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: maelstrom-${{ matrix.workload }}-${{ matrix.groups }}-${{ github.sha }}
          path: store/${{ matrix.workload }}
