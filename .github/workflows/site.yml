# SPDX-License-Identifier: Apache-2.0
# Publishes the manual's site. First choose "GitHub Actions" as the source of the
# repository's Pages, and set its variable PUBLISH_SITE to true.
name: site

on: {push: {branches: [main]}, workflow_dispatch: {}}

permissions: {contents: read, pages: write, id-token: write}
concurrency: site

jobs:
  publish:
    if: vars.PUBLISH_SITE == 'true'
    runs-on: ubuntu-latest
    container: debian:12
    environment: github-pages
    steps:
      - run: apt-get update && apt-get install -y ca-certificates git
      - uses: actions/checkout@v7
      - run: ./autogen.sh setup && docs/site/build.sh out/site
      - uses: actions/upload-pages-artifact@v4
        with: {path: out/site}
      - uses: actions/deploy-pages@v4
