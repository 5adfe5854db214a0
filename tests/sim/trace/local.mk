# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_cause
UNIT_TESTS += %D%/test_digest
UNIT_TESTS += %D%/test_digest_fields
UNIT_TESTS += %D%/test_first_words
UNIT_TESTS += %D%/test_last_step
UNIT_TESTS += %D%/test_story
UNIT_TESTS += %D%/test_trace
UNIT_TESTS += %D%/test_trace_binary
SHELL_TESTS += %D%/test_golden_trace.sh
SHELL_TESTS += %D%/test_viewers.sh
EXTRA_DIST += %D%/lossy_runs.sh

EXTRA_DIST += %D%/perfetto.proto %D%/check_perfetto.awk %D%/check_shiviz.awk
EXTRA_DIST += tests/golden/trace-echo-ring.txt tests/golden/trace-raft-election.txt
golden-traces: seedbed
	srcdir='$(srcdir)' GOLDEN_UPDATE=1 $(srcdir)/%D%/test_golden_trace.sh
