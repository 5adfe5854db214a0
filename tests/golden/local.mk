# SPDX-License-Identifier: Apache-2.0
# One digest a scenario, whatever carries it, and the one that is committed:
# another machine, compiler or switch may disagree here.
EXTRA_DIST += %D%/check_determinism.sh %D%/run_once.sh %D%/digests.txt
check-determinism: seedbed seedbed-node
	srcdir=$(srcdir) $(SHELL) $(srcdir)/%D%/check_determinism.sh
update-digests: seedbed seedbed-node
	srcdir=$(srcdir) $(SHELL) $(srcdir)/%D%/check_determinism.sh --update
.PHONY: check-determinism update-digests

EXTRA_DIST += %D%/README.md
