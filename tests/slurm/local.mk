# SPDX-License-Identifier: Apache-2.0
# Needs root, Slurm and minutes: not part of `make check`.
.PHONY: check-slurm
check-slurm: seedbed seedbed-node tests/sim/sweep/ask_sqlite
	srcdir='$(srcdir)' $$(test "$$(id -u)" = 0 || echo sudo --preserve-env=srcdir) \
	  sh $(srcdir)/%D%/cluster.sh sh $(srcdir)/%D%/test_slurm.sh

EXTRA_DIST += %D%/README.md %D%/cluster.sh %D%/test_slurm.sh
