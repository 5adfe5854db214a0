# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_report_event
SHELL_TESTS += %D%/test_charts.sh
SLOW_TESTS += %D%/test_explanation.sh
SLOW_TESTS += %D%/test_plot.sh
SHELL_TESTS += %D%/test_report.sh
SLOW_TESTS += %D%/test_report_browser.sh
SLOW_TESTS += %D%/test_steps_browser.sh
SHELL_TESTS += %D%/test_steps.sh
SLOW_TESTS += %D%/test_report_log.sh
SHELL_TESTS += %D%/test_report_script.sh
SLOW_TESTS += %D%/test_task_pictures.sh
EXTRA_DIST += %D%/browse_report.js %D%/till.yaml
EXTRA_DIST += %D%/browse_steps.js %D%/forgetful.c %D%/forgetful.sh
