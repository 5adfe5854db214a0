# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_tries.sh %D%/test_order.sh %D%/test_unrepeated.sh
EXTRA_DIST += %D%/services.py

UNIT_TESTS += %D%/test_rules
check_PROGRAMS += %D%/record_try
SHELL_TESTS += %D%/test_evidence.sh
EXTRA_DIST += %D%/ledger.py %D%/labels.txt %D%/evidence.jsonl
EXTRA_DIST += %D%/inside.yaml %D%/inside.py %D%/twins_inside.py
SHELL_TESTS += %D%/test_inside.sh %D%/test_twins_inside.sh

SHELL_TESTS += %D%/test_hooks.sh %D%/test_delay.sh %D%/test_late.sh
EXTRA_DIST += %D%/late.py
SHELL_TESTS += %D%/test_twins.sh
EXTRA_DIST += %D%/twins.py %D%/seats.py
SHELL_TESTS += %D%/test_restarts.sh
EXTRA_DIST += %D%/restarts.py
SHELL_TESTS += %D%/test_long.sh
EXTRA_DIST += %D%/long.py %D%/long.yaml

check_PROGRAMS += %D%/ask_stacks
SHELL_TESTS += %D%/test_source_line.sh

# A program finds the kernel beside itself.
check_DATA += %D%/seedbed-linux
CLEANFILES += %D%/seedbed-linux
%D%/seedbed-linux:
	$(AM_V_GEN)$(MKDIR_P) $(@D) && ln -sf ../../../seedbed-linux $@
