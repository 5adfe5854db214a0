# SPDX-License-Identifier: Apache-2.0
seedbed_SOURCES += %D%/cmd_test.c
seedbed_SOURCES += %D%/cmd_accept.c
seedbed_SOURCES += %D%/retest_finding.c
seedbed_SOURCES += %D%/findings_plugin.c

EXTRA_DIST += %D%/README.md
