# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_seeds.sh

EXTRA_DIST += %D%/README.md %D%/seeds.list %D%/chaos-1.yaml %D%/compaction.yaml
EXTRA_DIST += %D%/installed-snapshot.yaml %D%/late-heartbeats.yaml
EXTRA_DIST += %D%/new-term.yaml %D%/rotten-snapshot.yaml %D%/written-again.yaml
EXTRA_DIST += %D%/unmarked-batches.yaml %D%/kept-window.yaml %D%/same-request-id.yaml
EXTRA_DIST += %D%/readded-member.yaml
