# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_nightly.sh %D%/test_kinds.sh %D%/test_first_bad_commit.sh

# One night of sweeps, as an example for cron, systemd and CI.
nightlydir = $(pkgdatadir)/examples
dist_nightly_SCRIPTS = %D%/nightly.sh %D%/first_bad_commit.sh
dist_nightly_DATA = %D%/seedbed-nightly.timer
nodist_nightly_DATA = %D%/seedbed-nightly.service
EXTRA_DIST += %D%/seedbed-nightly.service.in %D%/soak_all.sh
EXTRA_DIST += %D%/coverage.sh %D%/coverage_check.py %D%/not_run.txt
.PHONY: coverage
coverage:
	@$(SHELL) $(top_srcdir)/%D%/coverage.sh
CLEANFILES += %D%/seedbed-nightly.service
%D%/seedbed-nightly.service: %D%/seedbed-nightly.service.in Makefile
	$(AM_V_GEN)$(MKDIR_P) %D% && sed -e 's,[@]bindir[@],$(bindir),' \
	  -e 's,[@]pkgdatadir[@],$(pkgdatadir),' \
	  $(srcdir)/%D%/seedbed-nightly.service.in >$@

EXTRA_DIST += %D%/README.md
