# SPDX-License-Identifier: Apache-2.0
# tests/<folder>/test_<stem>.c is the unit test of <folder>/<stem>, a line in the
# local.mk there; a test_*.sh runs the programs as users do.

AM_TESTS_ENVIRONMENT = \
	SEEDBED_ALL_WORKERS=1; export SEEDBED_ALL_WORKERS; \
	CK_DEFAULT_TIMEOUT=120 CK_TIMEOUT_MULTIPLIER=$(if $(SANITIZE_CFLAGS),30,10); \
	export CK_DEFAULT_TIMEOUT CK_TIMEOUT_MULTIPLIER; CC='$(CC)'; export CC;

LIBS_PROTO = libproto.a $(PROTOBUFC_LIBS) $(XXHASH_LIBS) $(DEFLATE_LIBS) \
	$(GMODULE_LIBS) $(GLIB_LIBS)
LIBS_NODES = libnodes.a $(LUA_LIBS) $(WEB_LIBS) -lm $(LIBS_PROTO)
LIBS_NETMODEL = libnetmodel.a $(LIBS_NODES)
# The loader searches in this order, so libraries with few symbols come last.
# Nothing refers to a plugin, so the linker would not take it from libsim.a.
LIBS_SIM = $(filter %companion_table.o %_plugin.o,$(libsim_a_OBJECTS)) \
	libsim.a $(LIBS_NETMODEL) $(JSON_LIBS) $(YAML_LIBS) $(ZSTD_LIBS) $(ZYDIS_LIBS) \
	$(SQLITE_LIBS) $(OPENSSL_LIBS) $(NGHTTP2_LIBS) $(ZLIB_LIBS) $(BROTLI_LIBS) \
	-lpthread -lm

# What unit tests are compiled and linked with.
LDADD = tests/helpers/libhelpers.a liblive.a $(LIBS_SIM) $(UV_LIBS) $(OPENSSL_LIBS) \
	$(CHECK_LIBS)
tests/%.o: AM_CFLAGS += $(CHECK_CFLAGS)

UNIT_TESTS =
SHELL_TESTS =
SLOW_TESTS =
TEST_MODULES =
check_LIBRARIES =
check_PROGRAMS += $(UNIT_TESTS)
dist_check_SCRIPTS += $(SHELL_TESTS) $(SLOW_TESTS)
TESTS += $(UNIT_TESTS) $(SHELL_TESTS) $(SLOW_TESTS)
check_DATA = $(TEST_MODULES)
LOG_DRIVER = $(top_srcdir)/tests/helpers/driver.sh

# `make check` leaves out the SLOW_TESTS, which are scripts. The variable keeps
# Automake from taking this line for a rule that replaces its own.
RUN_TESTS = check-TESTS
$(RUN_TESTS): SLOW_TESTS =
# With ONLY_SLOW=1, it runs only what `make check` leaves out.
.PHONY: check-all
check-all:
	@$(MAKE) $(AM_MAKEFLAGS) check TESTS='$(if $(ONLY_SLOW),$(SLOW_TESTS),$(TESTS))'

include tests/bench/local.mk
include tests/conformance/local.mk
include tests/docs/local.mk
include tests/frameworks/local.mk
include tests/fuzz/local.mk
include tests/golden/local.mk
include tests/helpers/local.mk
include tests/hunt/local.mk
include tests/mutants/local.mk
include tests/mycelium/local.mk
include tests/netmodel/local.mk
include tests/nightly/local.mk
include tests/nodes/local.mk
include tests/nodes/declared/node/local.mk
include tests/nodes/host/local.mk
include tests/nodes/json/local.mk
include tests/nodes/lua/local.mk
include tests/nodes/scripts/local.mk
include tests/nodes/scheduler/local.mk
include tests/nodes/scheduler/executor/local.mk
include tests/nodes/scheduler/jobs/local.mk
include tests/nodes/broker/local.mk
include tests/nodes/membership/cluster/local.mk
include tests/nodes/services/counter/local.mk
include tests/nodes/membership/swim/local.mk
include tests/nodes/tlv/local.mk
include tests/nodes/web/local.mk
include tests/nodes/broker/mycelium/local.mk
include tests/nodes/services/kv/local.mk
include tests/nodes/live/local.mk
include tests/nodes/connect/local.mk
include tests/nodes/broker/pubsub/local.mk
include tests/nodes/broker/library/local.mk
include tests/nodes/broker/tools/local.mk
include tests/nodes/raft/local.mk
include tests/nodes/service/local.mk
include tests/nodes/permit/local.mk
include tests/nodes/platform/local.mk
include tests/nodes/tables/local.mk
include tests/packaging/local.mk
EXTRA_DIST += tests/examples
include tests/papers/local.mk
include tests/predictions/local.mk
include tests/released/local.mk
include tests/reliability/local.mk
include tests/sanitize/local.mk
include tests/scenarios/local.mk
include tests/scenarios/linux/local.mk
include tests/scenarios/platform/local.mk
include tests/scenarios/tours/local.mk
include tests/seeds/local.mk
include tests/servers/local.mk
include tests/sim/anomalies/local.mk
include tests/sim/capture/local.mk
include tests/sim/carriers/local.mk
include tests/sim/checks/local.mk
include tests/sim/cmd/local.mk
include tests/sim/disk/local.mk
include tests/sim/engine/local.mk
include tests/sim/history/local.mk
include tests/sim/linearizability/local.mk
include tests/sim/linux/local.mk
include tests/sim/seedbed_test/findings/local.mk
include tests/sim/linux/run/local.mk
include tests/sim/linux/containers/local.mk
include tests/sim/linux/compose/local.mk
include tests/sim/metrics/local.mk
include tests/sim/protocols/local.mk
include tests/sim/report/local.mk
include tests/sim/run/local.mk
include tests/sim/seedbed_test/stores/local.mk
include tests/sim/seedbed_test/tries/local.mk
include tests/sim/scenario/local.mk
include tests/sim/search/local.mk
include tests/sim/sweep/local.mk
include tests/sim/nights/local.mk
include tests/sim/linux/requests/local.mk
include tests/sim/trace/local.mk
include tests/sim/util/local.mk
include tests/slurm/local.mk
include tests/style/local.mk
include tests/suite/local.mk
include tests/stages/local.mk

# Node programs and models as shared objects, from the sources in their lines.
$(TEST_MODULES): libseedbed-node.a
	$(AM_V_CCLD)$(MKDIR_P) $(@D) && \
	  $(CC) $(AM_CPPFLAGS) $(CPPFLAGS) $(AM_CFLAGS) $(CFLAGS) -UNDEBUG \
	  -shared -o $@ $(filter %.c,$^) $(MODULE_LIBS) libseedbed-node.a $(GLIB_LIBS)
CLEANFILES += $(TEST_MODULES)

# Minutes: not part of `make check`.
EXTRA_DIST += %D%/test_valgrind.sh
.PHONY: check-valgrind
check-valgrind: seedbed seedbed-node
	srcdir='$(srcdir)' $(srcdir)/%D%/test_valgrind.sh || test $$? -eq 77

EXTRA_DIST += %D%/README.md %D%/demo.sh %D%/test_install.sh
EXTRA_DIST += %D%/bugs/bugs.csv %D%/bugs/guided.csv %D%/bugs/rare.txt
EXTRA_DIST += %D%/bugs/results.md %D%/sim/linux/results.md

# The two lines of the manual, against what was installed; and the border for
# programs in C++. The service gets copies of the .pc files, because
# --define-variable would move GLib's headers, too. The bank gets two names that
# the gateway also has.
installcheck-local: %D%/sim/carriers/test_cluster_process %D%/sim/carriers/bad_node \
	%D%/nodes/live/test_live_replay
	srcdir=$(srcdir) SEEDBED_NODE=$(DESTDIR)$(bindir)/seedbed-node \
	  %D%/nodes/live/test_live_replay
	cd $(DESTDIR)$(docdir) && ls docs/simulate/services.md docs/pictures/demo.svg \
	  docs/reference/seedbed.1.md proto/experiments.proto && \
	  perl $(abs_srcdir)/%D%/docs/check_links.pl
	rm -rf installed
	cp -r $(DESTDIR)$(exampledir) installed
	cd installed && flags=`PKG_CONFIG_PATH=$(DESTDIR)$(pkgconfigdir) \
	  $(PKG_CONFIG) --define-variable=prefix=$(DESTDIR)$(prefix) \
	  --cflags --libs seedbed` && \
	  $(CC) $(CFLAGS) $(SANITIZE_CFLAGS) -shared -fPIC -o echo.so \
	    echo.c echo_module.c echo_companion.c echo_client.c $$flags && \
	  $(CC) $(CFLAGS) $(SANITIZE_CFLAGS) -shared -fPIC -o echo_stuck.so \
	    echo.c echo_companion.c echo_client.c \
	    $(abs_srcdir)/%D%/nodes/echo_stuck.c $$flags && \
	  $(CC) $(CFLAGS) $(SANITIZE_CFLAGS) -o echo \
	    echo.c echo_process.c $$flags && \
	  $(CXX) $(SANITIZE_CFLAGS) -o cxx $(abs_srcdir)/%D%/nodes/border.cc $$flags
	CK_RUN_CASE=same SEEDBED_ECHO_SO=installed/echo.so \
	  SEEDBED_ECHO=installed/echo %D%/sim/carriers/test_cluster_process
	srcdir=$(srcdir) $(srcdir)/%D%/nodes/test_own_program.sh \
	  $(DESTDIR)$(bindir)/seedbed `pwd`/installed/echo.so `pwd`/installed/echo
	CC='$(CC)' srcdir=$(srcdir) $(srcdir)/%D%/nodes/test_companion.sh \
	  $(DESTDIR)$(bindir)/seedbed `pwd`/installed/echo.so \
	  `pwd`/installed/echo `pwd`/installed/echo_stuck.so
	cp -r $(DESTDIR)$(serviceexampledir) installed/service
	cd installed/service && for file in seedbed.pc seedbed-service.pc; do \
	  sed 's,^\([a-z_]*\)=/,\1=$(DESTDIR)/,' \
	    $(DESTDIR)$(pkgconfigdir)/$$file >$$file; done && \
	  flags=`PKG_CONFIG_PATH=.:$$PKG_CONFIG_PATH \
	  $(PKG_CONFIG) --cflags --libs seedbed-service` && \
	  $(CC) $(CFLAGS) $(SANITIZE_CFLAGS) -shared -fPIC -o team.so team*.c $$flags && \
	  cp -r $(DESTDIR)$(bankexampledir) ../bank && cd ../bank && \
	  $(PROTOC) --plugin=protoc-gen-c=$(PROTOC_GEN_C) --c_out=. bank.proto && \
	  $(CC) $(CFLAGS) $(SANITIZE_CFLAGS) -shared -fPIC -o bank.so \
	    -Dbank__account__init=gateway__order__init -Dbank__deposit__init=web_send \
	    bank.c bank.pb-c.c $$flags
	$(srcdir)/%D%/nodes/declared/node/test_bank_live.sh $(DESTDIR)$(bindir) \
	  installed/bank/bank.so
	srcdir=$(srcdir) $(srcdir)/%D%/nodes/declared/node/test_bank_gateway.sh \
	  $(DESTDIR)$(bindir) installed/bank/bank.so || test $$? -eq 77
	$(srcdir)/%D%/nodes/service/test_own_service.sh $(DESTDIR)$(bindir) \
	  installed/service/team.so installed/service/team.yaml
	CC="$(CC)" CFLAGS="$(SANITIZE_CFLAGS)" srcdir=$(srcdir) \
	  $(srcdir)/%D%/nodes/broker/library/test_examples.sh "$(DESTDIR)" \
	  $(bindir) $(libdir) $(mandir)
	CC="$(CC)" CFLAGS="$(SANITIZE_CFLAGS)" $(srcdir)/%D%/packaging/link_headers.sh \
	  "$(DESTDIR)" $(pkgconfigdir) $(pkgincludedir)
	sh $(srcdir)/%D%/test_install.sh $(DESTDIR)$(bindir) \
	  $(DESTDIR)$(pkgdatadir) $(DESTDIR)$(mandir)
	rm -rf installed
