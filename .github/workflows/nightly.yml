# SPDX-License-Identifier: Apache-2.0
# Every night: build, the canary, five hours of new seeds, and what is new,
# goes on or is gone since the night before. The results are kept as an
# artifact; failures appear as test cases and as run folders to be replayed.
# Beside it, the slow checks; and how soon each planted bug is found: one that is
# not fails the job.
name: nightly

on:
  schedule:
    - cron: "17 22 * * *"
  workflow_dispatch:
    inputs:
      for:
        description: how long
        default: 5h

jobs:
  sweep:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 355
    steps:
      - run: |
          apt-get update && apt-get install -y ca-certificates git zstd
          git config --global --add safe.directory "$PWD"
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/gcc
      - name: packages
        run: ./autogen.sh setup
      - name: build
        run: |
          ./autogen.sh
          mkdir build
          cd build
          ../configure
          make -j"$(nproc)"
      - name: the night before
        uses: actions/cache/restore@v6
        with:
          path: nightly
          key: nightly-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: nightly-
      # Without SEED, the seeds follow from the time, so a second attempt has new ones.
      - name: sweep
        run: tests/nightly/nightly.sh
        env:
          SEEDBED: build/seedbed
          FOR: ${{ inputs.for || '5h' }}
          # A night is gigabytes, and the next one needs the last alone.
          KEEP: 1
      - name: 1,000 seeds of each integration test
        if: always()
        run: |
          for file in tests/scenarios/cluster-*-*.yaml; do
            build/seedbed sweep "$file" --seeds 1..1000
          done
      - name: keep for the next night
        if: always()
        uses: actions/cache/save@v6
        with:
          path: nightly
          key: nightly-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: nightly
          path: |
            nightly/last/*.xml
            nightly/last/*/summary.json
            nightly/last/*/failures

  checks:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # Tests make namespaces and mounts, and wait until orphans are gone.
      options: --privileged --init --shm-size 2g
    timeout-minutes: 355
    steps:
      - run: |
          apt-get update && apt-get install -y ca-certificates git zstd
          git config --global --add safe.directory "$PWD"
      - uses: actions/checkout@v7
        with:
          # Tests take earlier releases from the history.
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/gcc
      # The latest frameworks need newer runtimes than Debian's.
      - uses: actions/setup-go@v6
        with: {go-version: "1.27", cache: false}
      - uses: actions/setup-node@v6
        with: {node-version: 26}
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: 25}
      # The builds of setup-python need a newer glibc than the container's.
      - run: |
          micromamba create -qy -p /opt/python -c conda-forge "python=$(cat .python-version)" pip
          ln -s /opt/python/bin/python3 /usr/local/bin
      - name: the steps that earlier nights have reached
        uses: actions/cache/restore@v6
        with:
          path: .ci/steps.log
          key: steps-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: steps-
      # The step ends before the job does, so the record is saved after a time-out.
      - name: the checks that take too long for every change, the stalest first
        timeout-minutes: 340
        run: .ci/run night --for 5h
      - name: keep for the next night
        if: always()
        uses: actions/cache/save@v6
        with:
          path: .ci/steps.log
          key: steps-${{ github.run_id }}-${{ github.run_attempt }}

  bugs:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 355
    steps:
      - run: |
          apt-get update && apt-get install -y ca-certificates git zstd
          git config --global --add safe.directory "$PWD"
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/gcc
      - name: packages
        run: ./autogen.sh setup
      - name: build
        run: |
          ./autogen.sh
          mkdir build
          cd build
          ../configure --enable-bugs
          make -j"$(nproc)"
      - name: measure
        run: make -C build bugs-measure BUGS_FLAGS="--shrink 1"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: bugs
          path: build/bugs-measure
