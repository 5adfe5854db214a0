# SPDX-License-Identifier: Apache-2.0
# For a tag such as v0.4.0: publishes the tarball that action.yml downloads.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  tarball:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 90
    steps:
      - run: apt-get update && apt-get install -y ca-certificates gh git
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/gcc
      - name: build
        run: |
          head -n 1 debian/changelog | grep -F "(${GITHUB_REF_NAME#v})" ||
            { echo "::error::The tag is not the version of debian/changelog"; exit 1; }
          git config --global --add safe.directory "$PWD"
          ./autogen.sh tarball
      - name: check the digests, and publish
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          name=seedbed-${GITHUB_REF_NAME#v}-x86_64
          tar -xf "build-full/$name.tar.gz" -C "$RUNNER_TEMP"
          tests/golden/run_once.sh "$RUNNER_TEMP/$name/bin/seedbed"
          gh release create "$GITHUB_REF_NAME" "build-full/$name.tar.gz" --notes "See docs/start/install.md to install it, and docs/upgrading.md to upgrade."
