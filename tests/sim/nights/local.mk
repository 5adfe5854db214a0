# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_evidence.sh
SHELL_TESTS += %D%/test_retest.sh
SHELL_TESTS += %D%/test_retest_compose.sh
SHELL_TESTS += %D%/test_retest_findings.sh
SHELL_TESTS += %D%/test_ties.sh
SHELL_TESTS += %D%/test_trend.sh
SHELL_TESTS += %D%/test_trend_alerts.sh
