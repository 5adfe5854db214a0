# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_reliability.sh
SLOW_TESTS += %D%/test_reliability_load.sh
EXTRA_DIST += %D%/README.md %D%/slow_sync.c
EXTRA_DIST += %D%/kill_platform.sh %D%/kill_platform.lua

check_PROGRAMS += %D%/trial
%C%_trial_SOURCES = %D%/ordeal.c %D%/ordeal.h %D%/ordeal_clients.c \
	%D%/ordeal_disk.c %D%/ordeal_fuzz.c %D%/ordeal_kills.c \
	%D%/ordeal_recovery.c %D%/babble.c %D%/babble.h %D%/fleet.c %D%/fleet.h \
	%D%/raw.c %D%/raw.h %D%/sandbox.c %D%/sandbox.h %D%/steady.c %D%/steady.h \
	tests/mycelium/trial.c tests/mycelium/actor.c tests/mycelium/demand.c \
	tests/mycelium/pair.c tests/mycelium/site.c \
	nodes/services/kv/tool/kv_client.c
%C%_trial_LDADD = $(LIBS_CLIENT) $(LIBS_LIVE)

# Without sanitizers, because their library would have to be loaded first.
check_DATA += %D%/slow_sync.so
CLEANFILES += %D%/slow_sync.so
%D%/slow_sync.so: %D%/slow_sync.c
	$(AM_V_CCLD)$(MKDIR_P) $(@D) && \
	  $(CC) -D_GNU_SOURCE $(CFLAGS) -shared -fPIC -o $@ $<

.PHONY: reliability
reliability: seedbed$(EXEEXT) seedbed-node$(EXEEXT) seedbed-call$(EXEEXT) \
	%D%/trial %D%/slow_sync.so \
	tests/mycelium/traffic tests/nodes/live/test_live_kill
	@srcdir='$(srcdir)' $(srcdir)/%D%/test_reliability.sh full $(TRIALS)
