# SPDX-License-Identifier: Apache-2.0
EXTRA_DIST += %D%/README.md %D%/check_reports.sh %D%/hooks.c %D%/share.sh

if SANITIZE
SANITIZE_HOOKS = %D%/hooks.o
BUILT_SOURCES += %D%/hooks.o
CLEANFILES += %D%/hooks.o
check_PROGRAMS += %D%/mistakes
SLOW_TESTS += %D%/test_mistakes.sh %D%/test_verbs.sh \
	%D%/test_verify_share.sh
endif

# Only a program can have the hooks. They run before the sanitizers are ready, so
# they are compiled without them.
$(CLIENT_SO): SANITIZE_HOOKS =
SANITIZER_REPORTS = $(abs_top_builddir)/%D%/reports
%D%/hooks.o: %D%/hooks.c
	$(AM_V_CC)$(MKDIR_P) $(@D) && $(CC) $(BASE_CPPFLAGS) $(GLIB_CFLAGS) \
	  $(WARN_CFLAGS) -fPIC -DSANITIZER_REPORTS='"$(SANITIZER_REPORTS)"' \
	  -c -o $@ $<

# The longest tests come first.
SANITIZED_TESTS = tests/golden/test_short_scenarios.sh tests/seeds/test_seeds.sh \
	tests/sim/search/test_planted_runs.sh %D%/test_verbs.sh %D%/test_mistakes.sh \
	tests/nodes/live/test_live_reload.sh tests/nodes/broker/tools/test_pub_sub.sh \
	tests/nodes/broker/mycelium/test_mycelium_live.sh $(UNIT_TESTS)

SHARES = 12
SHARED_TESTS = %D%/test_verify_share.sh %D%/test_mistakes.sh $(shell printf '%s\n' \
	$(filter-out %D%/%,$(SHELL_TESTS) $(SLOW_TESTS)) | \
	sh $(srcdir)/%D%/share.sh $(SHARE) $(SHARES))

.PHONY: check-sanitized check-sanitized-share
if SANITIZE
check-sanitized:
	@rm -rf '$(SANITIZER_REPORTS)' && mkdir -p -m 777 '$(SANITIZER_REPORTS)'
	@$(MAKE) $(AM_MAKEFLAGS) check TEST_FEW_BUGS=1 TESTS='$(SANITIZED_TESTS)'; \
	  status=$$?; \
	  sh $(srcdir)/%D%/check_reports.sh '$(SANITIZER_REPORTS)' && exit $$status
else
check-sanitized:
	@echo "make $@: configure with --enable-sanitize" >&2; exit 1
endif
check-sanitized-share:
	@case '$(SHARE)' in '' | 0?* | *[!0-9]*) \
	  echo "make $@: found SHARE='$(SHARE)', expected a number" >&2; exit 1 ;; esac
	@$(MAKE) $(AM_MAKEFLAGS) check-sanitized SHARES=$(SHARES) \
	  SANITIZED_TESTS='$(if $(SHARE),$(SHARED_TESTS))'
