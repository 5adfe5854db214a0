# SPDX-License-Identifier: Apache-2.0
# Benchmarks: programs that print one JSON object each, beside their peers;
# never a timed test. `make bench` builds and runs them one after another, as a
# release for long runs is built: trained, where the compiler can.

BENCH_CFLAGS = $(AM_CFLAGS) -DBENCH_SOURCE_TOP=\"$(abs_top_srcdir)\" \
	-DBENCH_TRAINED=$(if $(wildcard trained),1,0)
bench_common = %D%/bench.c %D%/bench.h
bench_launch = %D%/launch.c %D%/launch.h
bench_server = %D%/server.c %D%/server.h
benches =

benches += %D%/bench_anomalies
%C%_bench_anomalies_SOURCES = %D%/anomalies.c $(bench_common)
%C%_bench_anomalies_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_anomalies_LDADD = $(LIBS_NODES)

benches += %D%/bench_broker
%C%_bench_broker_SOURCES = %D%/broker.c %D%/broker_load.c %D%/broker_load.h \
	$(bench_common) $(bench_server)
%C%_bench_broker_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_broker_LDADD = $(LIBS_CLIENT)

.PHONY: bench-broker
bench-broker: seedbed-node$(EXEEXT) %D%/bench_broker %D%/bench_codec
	@%D%/bench_broker $(CASES) && { test -n "$(CASES)" || %D%/bench_codec; }

benches += %D%/bench_codec
%C%_bench_codec_SOURCES = %D%/codec.c $(bench_common)
%C%_bench_codec_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_codec_LDADD = $(LIBS_SIM)

benches += %D%/bench_events
%C%_bench_events_SOURCES = %D%/events.c $(bench_common)
%C%_bench_events_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_events_LDADD = $(LIBS_SIM)

benches += %D%/bench_gateway
%C%_bench_gateway_SOURCES = %D%/gateway.c $(bench_common) $(bench_server)
%C%_bench_gateway_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_gateway_LDADD = $(LIBS_CLIENT)

benches += %D%/bench_growth
%C%_bench_growth_SOURCES = %D%/growth.c $(bench_common) $(bench_launch)
%C%_bench_growth_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_growth_LDADD = $(LIBS_SIM)
EXTRA_DIST += %D%/retention.yaml %D%/workers.yaml

benches += %D%/bench_handoff
%C%_bench_handoff_SOURCES = %D%/handoff.c $(bench_common)
%C%_bench_handoff_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_handoff_LDADD = $(LIBS_SIM)

benches += %D%/bench_jobs
%C%_bench_jobs_SOURCES = %D%/jobs.c $(bench_common) $(bench_launch)
%C%_bench_jobs_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_jobs_LDADD = $(LIBS_SIM)

benches += %D%/bench_linear
%C%_bench_linear_SOURCES = %D%/linear.c $(bench_common)
%C%_bench_linear_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_linear_LDADD = $(LIBS_SIM)

benches += %D%/bench_linux
%C%_bench_linux_SOURCES = %D%/linux.c $(bench_common) $(bench_launch)
%C%_bench_linux_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_linux_LDADD = $(LIBS_SIM)
EXTRA_DIST += %D%/linux-etcd.yaml %D%/linux-redis-sentinel.yaml
EXTRA_DIST += %D%/linux-threads.yaml

benches += %D%/bench_parallel
%C%_bench_parallel_SOURCES = %D%/parallel.c %D%/costly.h $(bench_common) \
	$(bench_launch)
%C%_bench_parallel_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_parallel_LDADD = $(LIBS_SIM)
EXTRA_%C%_bench_parallel_DEPENDENCIES = %D%/costly.so
TEST_MODULES += %D%/costly.so
%D%/costly.so: %D%/costly.c %D%/costly.h
EXTRA_DIST += %D%/costly.c %D%/costly.yaml

benches += %D%/bench_phold
%C%_bench_phold_SOURCES = %D%/phold.c $(bench_common)
%C%_bench_phold_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_phold_LDADD = $(LIBS_SIM)

benches += %D%/bench_ping
%C%_bench_ping_SOURCES = %D%/ping.c $(bench_common) $(bench_launch)
%C%_bench_ping_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_ping_LDADD = $(LIBS_SIM)
EXTRA_%C%_bench_ping_DEPENDENCIES = %D%/pinger.so
TEST_MODULES += %D%/pinger.so
%D%/pinger.so: %D%/pinger.c
EXTRA_DIST += %D%/pinger.c %D%/ping.yaml

benches += %D%/bench_placing
%C%_bench_placing_SOURCES = %D%/placing.c $(bench_common)
%C%_bench_placing_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_placing_LDADD = $(LIBS_SIM)

benches += %D%/bench_profile
%C%_bench_profile_SOURCES = %D%/profile.c $(bench_common)
%C%_bench_profile_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_profile_LDADD = $(LIBS_NODES)

benches += %D%/bench_raft
%C%_bench_raft_SOURCES = %D%/raft.c $(bench_common) $(bench_launch)
%C%_bench_raft_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_raft_LDADD = $(LIBS_SIM)
EXTRA_DIST += %D%/raft.yaml %D%/raft-light.yaml

benches += %D%/bench_scale
%C%_bench_scale_SOURCES = %D%/scale.c $(bench_common) $(bench_launch)
%C%_bench_scale_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_scale_LDADD = $(LIBS_SIM)

benches += %D%/bench_tries
%C%_bench_tries_SOURCES = %D%/tries.c $(bench_common)
%C%_bench_tries_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_tries_LDADD = $(LIBS_SIM)

benches += %D%/bench_shop
%C%_bench_shop_SOURCES = %D%/shop.c $(bench_common)
%C%_bench_shop_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_shop_LDADD = $(LIBS_SIM)

benches += %D%/bench_share
%C%_bench_share_SOURCES = %D%/share.c $(bench_common)
%C%_bench_share_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_share_LDADD = $(LIBS_SIM)

benches += %D%/bench_scripts
%C%_bench_scripts_SOURCES = %D%/scripts.c $(bench_common) $(bench_launch)
%C%_bench_scripts_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_scripts_LDADD = $(LIBS_SIM)
EXTRA_DIST += %D%/calls.lua %D%/scripts.lua %D%/scripts.yaml

benches += %D%/bench_sweep
%C%_bench_sweep_SOURCES = %D%/sweep.c $(bench_common)
%C%_bench_sweep_CFLAGS = $(BENCH_CFLAGS) $(SQLITE_CFLAGS)
%C%_bench_sweep_LDADD = $(LIBS_SIM)

bench_overhead = $(srcdir)/%D%/overhead/compare.py
EXTRA_DIST += %D%/overhead/compare.py %D%/overhead/jobs.ini %D%/overhead/web.js
EXTRA_DIST += %D%/overhead/Idle.java %D%/overhead/Work.java
.PHONY: bench-overhead
bench-overhead: seedbed$(EXEEXT)
	@$(bench_overhead) $(CASES)

# The speed figures of the manual.
EXTRA_DIST += %D%/pacing.py %D%/seeds.sh
.PHONY: bench-headline
bench-headline: seedbed$(EXEEXT)
	@$(srcdir)/%D%/seeds.sh && $(bench_overhead) redis pgbench jvm gzip fork

EXTRA_PROGRAMS += $(benches)
CLEANFILES += $(benches)

# Live nodes beside other servers. It takes minutes, so `make bench` omits it.
EXTRA_PROGRAMS += %D%/bench_kv
CLEANFILES += %D%/bench_kv
%C%_bench_kv_SOURCES = %D%/kv.c %D%/kv_load.c %D%/kv_load.h $(bench_common) \
	$(bench_server)
%C%_bench_kv_CFLAGS = $(BENCH_CFLAGS)
%C%_bench_kv_LDADD = $(LIBS_SIM)
.PHONY: bench-kv
bench-kv: %D%/bench_kv seedbed-node$(EXEEXT)
	@%D%/bench_kv

# Instruction counts: compared, never timed.
EXTRA_DIST += %D%/instructions.sh %D%/instructions.txt %D%/train.sh
COUNTED_BUILD = $$($(CC) -dumpmachine), $$($(CC) --version | \
	sed 's/ (.*)//; q'), $(CFLAGS) $(LEVEL_sim) $(LTO_CFLAGS) $(TRAINING) \
	$(SANITIZE_CFLAGS) $$(grep -o 'SEEDBED_BUGS 1' $(CONFIG_HEADER)) with \
	$$(getconf GNU_LIBC_VERSION), GLib and protobuf-c \
	$$($(PKG_CONFIG) --modversion glib-2.0 libprotobuf-c)
bench-instructions update-instructions: seedbed$(EXEEXT)
	@CC='$(CC)' srcdir=$(srcdir) $(SHELL) $(srcdir)/%D%/instructions.sh \
	  $(abs_srcdir)/%D%/instructions.txt "$$(echo $(COUNTED_BUILD))" \
	  $(if $(filter update-%,$@),--update)
.PHONY: bench-instructions update-instructions

.PHONY: bench
bench:
	@test -f trained || test -z "$(TRAIN_CFLAGS)" || $(MAKE) trained
	@$(MAKE) $(AM_MAKEFLAGS) all $(benches)
	@code=0; for program in $(benches); do ./$$program || code=1; done; \
	$(bench_overhead) && exit $$code

# Shows that every benchmark still works. They are linked quickly, and removed
# afterwards, so that nobody measures with them.
.PHONY: bench-tiny
bench-tiny: all
	@$(MAKE) $(AM_MAKEFLAGS) LTO_LINK=$(LTO_OFF) $(benches) %D%/bench_kv
	@status=0; for program in $(benches) %D%/bench_kv; do \
	  SEEDBED_BENCH_TINY=1 ./$$program || { \
	    echo "make bench-tiny: $$program has failed" >&2; status=1; }; \
	  rm -f $$program; \
	done; SEEDBED_BENCH_TINY=1 $(bench_overhead) && exit $$status

EXTRA_DIST += %D%/README.md
EXTRA_DIST += %D%/results.md
