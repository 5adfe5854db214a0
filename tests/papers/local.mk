# SPDX-License-Identifier: Apache-2.0
SLOW_TESTS += %D%/test_papers.sh %D%/test_swim_papers.sh

EXTRA_DIST += %D%/papers.sh %D%/published.txt %D%/README.md \
	%D%/wan-elections.yaml %D%/wan-logs.yaml \
	%D%/split-votes.yaml %D%/failover.yaml \
	%D%/figures.sh %D%/swim.sh %D%/swim-group.yaml \
	%D%/lifeguard.sh %D%/lifeguard.txt %D%/lifeguard.yaml

.PHONY: papers
papers: all tests/sim/sweep/ask_sqlite
	@status=0; for script in papers swim lifeguard; do \
	    srcdir=$(srcdir) $(SHELL) $(srcdir)/%D%/$$script.sh || status=1; \
	done; exit $$status
EXTRA_DIST += %D%/results.md
