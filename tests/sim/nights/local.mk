# SPDX-License-Identifier: Apache-2.0
SLOW_TESTS += %D%/test_evidence.sh
SHELL_TESTS += %D%/test_retest.sh
SLOW_TESTS += %D%/test_retest_compose.sh
SLOW_TESTS += %D%/test_retest_findings.sh
SLOW_TESTS += %D%/test_retest_fixes.sh
SLOW_TESTS += %D%/test_ties.sh
SLOW_TESTS += %D%/test_trend.sh
SLOW_TESTS += %D%/test_trend_alerts.sh
SLOW_TESTS += %D%/test_trend_stalls.sh %D%/test_trend_history.sh
SHELL_TESTS += %D%/test_retest_scripts.sh
