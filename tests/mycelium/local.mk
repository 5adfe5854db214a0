# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_mycelium.sh
SHELL_TESTS += %D%/test_mycelium_simulated.sh
SLOW_TESTS += %D%/test_mycelium_load.sh
EXTRA_DIST += %D%/README.md

# Of the product, these programs link only the client library.
MYCELIUM_CLIENTS = %D%/trial %D%/trader %D%/traffic
check_PROGRAMS += $(MYCELIUM_CLIENTS)
%C%_trial_SOURCES = %D%/trial.c %D%/trial.h %D%/trial_load.c \
	%D%/trial_operation.c %D%/trial_services.c %D%/trial_topics.c \
	%D%/trial_table.c \
	%D%/actor.c %D%/actor.h %D%/demand.c %D%/demand.h %D%/market.c %D%/market.h \
	%D%/pair.c %D%/pair.h %D%/site.c %D%/site.h tests/nodes/tlv/tlv_samples.c
%C%_trial_LDADD = $(LIBS_CLIENT)
%C%_trader_SOURCES = %D%/trader.c %D%/demand.c %D%/market.c
%C%_trader_LDADD = $(LIBS_CLIENT)
%C%_traffic_SOURCES = %D%/traffic.c %D%/demand.c
%C%_traffic_LDADD = $(LIBS_CLIENT)

MYCELIUM_FULL = srcdir='$(srcdir)' $(srcdir)/%D%/test_mycelium.sh full
MYCELIUM_TARGETS = mycelium mycelium-performance mycelium-stress \
	mycelium-compatibility
.PHONY: $(MYCELIUM_TARGETS)
mycelium: TRIALS = flow routing restart isolation limits reload shutdown crash \
	slow circuit monitoring
mycelium-performance: TRIALS = throughput scaling
mycelium-stress: TRIALS = memory sustained
mycelium-compatibility: TRIALS = format interfaces
$(MYCELIUM_TARGETS): all $(MYCELIUM_CLIENTS)
	@$(MYCELIUM_FULL) $(TRIALS)
