# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_modules.sh %D%/test_services.sh
EXTRA_DIST += %D%/broker-tour.yaml
EXTRA_DIST += %D%/broker.yaml %D%/cluster.yaml %D%/kv.yaml %D%/kv-chaos.yaml
EXTRA_DIST += %D%/load.yaml %D%/once.yaml %D%/services.yaml %D%/stale.yaml
EXTRA_DIST += %D%/retry.yaml %D%/slow-answer.yaml
