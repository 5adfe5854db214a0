# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_seeds.sh

EXTRA_DIST += %D%/seeds.list %D%/chaos-1.yaml %D%/chaos-2.yaml %D%/long.yaml
EXTRA_DIST += %D%/healed-full-disk.yaml %D%/rejoin-snapshots.yaml
EXTRA_DIST += %D%/rejoin-streams.yaml %D%/streams-power-loss.yaml
EXTRA_DIST += %D%/fast-heartbeat.yaml %D%/rotten-snapshot.yaml
EXTRA_DIST += %D%/torn-first-header.yaml %D%/replaced-log.yaml
EXTRA_DIST += %D%/half-removed-log.yaml %D%/torn-replacement.yaml
EXTRA_DIST += %D%/written-again.yaml %D%/late-heartbeats.yaml

EXTRA_DIST += %D%/README.md
