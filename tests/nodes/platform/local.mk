# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_platform_calls
EXTRA_DIST += %D%/replica.h
SHELL_TESTS += %D%/test_gateway_checks.sh
EXTRA_DIST += %D%/late_commit.yaml %D%/stale_read.yaml
UNIT_TESTS += %D%/test_platform_random
SHELL_TESTS += %D%/test_gateway.sh
SLOW_TESTS += %D%/test_gateway_clients.sh %D%/test_gateway_page.sh
EXTRA_DIST += %D%/live_gateway.sh %D%/browse.js
SLOW_TESTS += %D%/test_platform_live.sh
