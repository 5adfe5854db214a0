# SPDX-License-Identifier: Apache-2.0
# For each push and pull request: all checks of a change, and the platform's
# stages with all their seeds. On the main branch, also its performance.
name: change

on: [push, pull_request]

permissions:
  contents: read

jobs:
  checks:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # Tests make namespaces and mounts, and wait until orphans are gone.
      options: --privileged --init --shm-size 2g
    timeout-minutes: 90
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
      - run: .ci/run

  platform:
    runs-on: ubuntu-latest
    container: debian:12
    steps:
      - run: |
          apt-get update && apt-get install -y ca-certificates git zstd
          git config --global --add safe.directory "$PWD"
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/gcc
      - name: build
        timeout-minutes: 30
        run: |
          ./autogen.sh setup
          ./autogen.sh
          mkdir build
          cd build
          ../configure
          make -j"$(nproc)"
      - name: contracts, life cycles and concurrency
        timeout-minutes: 30
        run: make -C build platform
      - name: performance
        if: github.ref == 'refs/heads/main'
        timeout-minutes: 60
        run: make -C build platform STAGES=performance OUT=out/performance
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: platform
          path: build/out
