name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 3 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.job }}
    strategy:
      fail-fast: false
      matrix:
        # A change runs the default jobs side by side. The weekly or manual run also checks that no job misses a test.
        job: >-
          ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request')
          && '["site", "verify", "model", "nodes", "processes", "compatibility", "random", "install"]' || '["--all"]') }}
    runs-on: ubuntu-latest
    timeout-minutes: 180
    container:
      image: debian:12 # .ci/run installs Debian's packages
      # The deployment tests create containers, network namespaces and loop devices.
      options: --privileged --init --volume /dev:/dev --volume /tmp
    steps:
      - name: Install what the next steps need
        run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates git procps python3
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade tests build earlier commits
          persist-credentials: false
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: 25}
      - uses: stCarolas/setup-maven@v5
        with: {maven-version: 3.10.3}
      - uses: mamba-org/setup-micromamba@v2 # .ci/run takes Node.js 26, Helm and a few other programs from conda-forge
      - name: Build and test
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          .ci/run ${{ matrix.job }}
      - name: Keep the test reports
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ matrix.job }}
          path: '**/target/*-reports/'
