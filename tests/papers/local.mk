# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_papers.sh

EXTRA_DIST += %D%/papers.sh %D%/published.txt %D%/README.md \
	%D%/wan-elections.yaml %D%/wan-logs.yaml \
	%D%/split-votes.yaml %D%/failover.yaml

.PHONY: papers
papers: all tests/sim/sweep/ask_sqlite
	@srcdir=$(srcdir) $(SHELL) $(srcdir)/%D%/papers.sh
