# Runs ./test on each push, and each suite of "./test long --list" every night.
name: test
on:
  push:
  pull_request:
  schedule:
    - cron: '23 1 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  # The matrix of the job below: the long suites, or one empty name for ./test.
  select:
    runs-on: ubuntu-24.04
    outputs:
      suites: ${{ steps.list.outputs.suites || '[""]' }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        shell: bash
        run: bash test long --list | cut -d ' ' -f 1 | jq -Rnr '"suites=\([inputs])"' >>"$GITHUB_OUTPUT"

  test:
    name: ${{ matrix.suite || './test' }}
    needs: select
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.select.outputs.suites) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # dev/provision needs Debian and root. The tests create network namespaces and mounts, and killed servers need an init
    # process that reaps them.
    container:
      image: debian:12
      options: --privileged --init --shm-size=6g --sysctl net.ipv6.conf.all.disable_ipv6=0
    env:
      SUITE: ${{ matrix.suite }}
      LANG: C.UTF-8
    steps:
      - name: Install git and curl
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git
      - uses: actions/checkout@v7
        with:
          # Some tests build earlier releases.
          fetch-depth: 0
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: '25'
      # GCC, Node.js, Consul, kube-apiserver and other PostgreSQL versions come from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Install GCC, Node.js and Maven
        shell: bash
        run: |
          dev/conda /opt/tools gcc=16 nodejs=26
          ln -s /opt/tools/bin/{cc,node,npm} /usr/local/bin
          curl --fail --silent --show-error --location \
            https://archive.apache.org/dist/maven/maven-3/3.10.3/binaries/apache-maven-3.10.3-bin.tar.gz | tar -xz -C /opt
          ln -s /opt/apache-maven-3.10.3/bin/mvn /usr/local/bin
      # dev/etcd builds the current etcd.
      - if: matrix.suite != ''
        uses: actions/setup-go@v7
        with:
          go-version-file: dev/etcd.module/go.mod
          cache: false
      - name: Run the tests
        run: |
          # Java reads the home directory from /etc/passwd, and the scripts must agree with it.
          export HOME=/root
          git config --global --add safe.directory '*'
          .ci/run ${SUITE:+long "$SUITE"}
      - name: Show the row for the table of results
        if: always() && matrix.suite != ''
        run: grep -e '^| Suite |' -e '^|---' -e "^| $SUITE |" dev/tests/long-results.md >>"$GITHUB_STEP_SUMMARY"
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.suite || 'test' }}
          path: |
            target/test-logs
            */target/surefire-reports
