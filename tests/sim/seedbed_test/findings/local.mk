# SPDX-License-Identifier: Apache-2.0
SLOW_TESTS += %D%/test_findings_browser.sh
EXTRA_DIST += %D%/browse_findings.js %D%/make_findings.js
SHELL_TESTS += %D%/test_findings.sh
SLOW_TESTS += %D%/test_findings_resumed.sh
EXTRA_DIST += %D%/lost_note.sh
SLOW_TESTS += %D%/test_findings_limits.sh
SLOW_TESTS += %D%/test_findings_experiments.sh
