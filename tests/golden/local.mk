# SPDX-License-Identifier: Apache-2.0
# One digest a scenario, whatever carries it, and the one that is committed:
# another machine, compiler or switch may disagree here.
EXTRA_DIST += %D%/check_determinism.sh %D%/run_once.sh %D%/digests.txt
check-determinism: seedbed seedbed-node
	srcdir=$(srcdir) $(SHELL) $(srcdir)/%D%/check_determinism.sh
	case linux in "$(ONLY)"*) CC='$(CC)' srcdir=$(srcdir) \
	  $(srcdir)/%D%/test_linux.sh || test $$? -eq 77 ;; esac
update-digests: seedbed seedbed-node
	srcdir=$(srcdir) $(SHELL) $(srcdir)/%D%/check_determinism.sh --update
	case linux in "$(ONLY)"*) CC='$(CC)' srcdir=$(srcdir) \
	  $(srcdir)/%D%/test_linux.sh --update || test $$? -eq 77 ;; esac
.PHONY: check-determinism update-digests

SHELL_TESTS += %D%/test_linux.sh %D%/test_short_scenarios.sh
EXTRA_DIST += %D%/long.txt %D%/README.md %D%/linux

# The test of a build with --disable-linux.
EXTRA_DIST += %D%/without_linux.sh
.PHONY: check-core
check-core: all tests/sim/sweep/ask_sqlite
	rm -rf installed-core
	$(MAKE) $(AM_MAKEFLAGS) install DESTDIR=$(abs_builddir)/installed-core >/dev/null
	grep -q shrink installed-core$(bashdir)/seedbed
	test -s installed-core$(man1dir)/seedbed.1
	installed-core$(bindir)/seedbed run echo-ring --no-out --quiet
	rm -rf installed-core
	srcdir=$(srcdir) $(srcdir)/%D%/without_linux.sh
	$(srcdir)/%D%/run_once.sh ./seedbed
