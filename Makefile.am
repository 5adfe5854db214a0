# SPDX-License-Identifier: Apache-2.0
# One Makefile: a local.mk per folder says what is built there. Convenience
# libraries follow the layers proto -> nodes -> netmodel -> sim.

BASE_CPPFLAGS = -D_GNU_SOURCE -I$(top_srcdir) -I$(top_builddir)
# Nothing newer than what configure asks for.
BASE_CPPFLAGS += -DGLIB_VERSION_MIN_REQUIRED=GLIB_VERSION_2_68 \
	-DGLIB_VERSION_MAX_ALLOWED=GLIB_VERSION_2_68 \
	-DJSON_VERSION_MIN_REQUIRED=JSON_VERSION_1_6 \
	-DJSON_VERSION_MAX_ALLOWED=JSON_VERSION_1_6
AM_CPPFLAGS = $(BASE_CPPFLAGS) $(PRECOMPILED) $(BANNED) \
	-include $(top_srcdir)/nodes/cold.h
DIALECT = -std=gnu23 $(UNION_CFLAGS)
AM_CFLAGS = $(DIALECT) -ffp-contract=off -fPIC -fvisibility=hidden \
	-fno-strict-aliasing -fno-plt $(WARN_CFLAGS) $(SANITIZE_CFLAGS) \
	$(GLIB_CFLAGS) $(JSON_CFLAGS) $(PROTOBUFC_CFLAGS) $(SQLITE_CFLAGS) \
	$(UV_CFLAGS) $(OPENSSL_CFLAGS) $(LUA_CFLAGS) $(MOVES_CFLAGS) $(LTO) \
	$(LEVEL)
AM_LDFLAGS = -Wl,-z,now -Wl,--build-id $(SANITIZE_CFLAGS) $(SANITIZE_HOOKS) \
	$(MOVES_CFLAGS) $(LTO_LINK)

# Generated code is exempt from our warnings.
PROTO_CFLAGS = $(DIALECT) -fPIC $(SANITIZE_CFLAGS) $(PROTOBUFC_CFLAGS) $(LEVEL)

bin_PROGRAMS =
pkglibexec_PROGRAMS =
EXTRA_seedbed_DEPENDENCIES =
check_PROGRAMS =
noinst_PROGRAMS =
EXTRA_PROGRAMS =
noinst_LIBRARIES =
lib_LIBRARIES =
TESTS =
dist_check_SCRIPTS =
BUILT_SOURCES =
ARFLAGS = cr
CLEANFILES =
EXTRA_DIST = LICENSE README.md ARCHITECTURE.md HACKING.md autogen.sh \
	debian-packages .clang-format .clang-tidy .luacheckrc .gitattributes \
	.python-version .ci/gcc .ci/run .ci/skips \
	.github/workflows/change.yml .github/workflows/nightly.yml \
	.github/workflows/release.yml .github/workflows/site.yml action.yml

# Node programs, the network and the simulator know no clock, no dice but the
# seed's, and no order but a total one: the rest does not compile. HOST_FILES,
# named in the folder's local.mk, deal with the real machine: processes, threads,
# files, hung nodes.
BANNED =
BANNING = -include $(top_srcdir)/nodes/banned.h
HOST_FILES =
nodes/%.o netmodel/%.o sim/%.o: BANNED = $(BANNING)
nodes/host/%.o nodes/live/%.o nodes/services/kv/tool/%.o sim/cmd/%.o: BANNED =
nodes/membership/tool/%.o sim/linux/verbs/%.o sim/seedbed_test/verbs/%.o: BANNED =

# Optimised across files: the layers, in fat objects, and the programs that
# run them for long. Tests are linked quickly, with the objects' machine code.
# Installed libraries keep only that code, so that any compiler can link them.
#
# After `make trained` they are also compiled for what runs do most, until
# `make clean`.
TRAINING = $(if $(wildcard trained),$(TRAINED_CFLAGS))
LTO =
LTO_LINK = $(LTO_OFF) $(if $(filter tests/%,$@),$(FAST_LINKER))
FAST_LINKER = $(if $(shell command -v ld.lld),-fuse-ld=lld)
nodes/%.o netmodel/%.o sim/%.o tests/bench/%.o: LTO = $(LTO_CFLAGS) $(TRAINING)
seedbed$(EXEEXT) seedbed-node$(EXEEXT) mycelium-broker$(EXEEXT) tests/bench/%: \
	LTO_LINK = $(LTO_CFLAGS) $(TRAINING)
WITHOUT_LTO = $(OBJCOPY) -R '.gnu.lto_*' -R '.gnu.debuglto_*' -R .llvm.lto
libseedbed-node.a libseedbed-service.a: RANLIB = $(WITHOUT_LTO)

# --enable-quick optimises a little, and only what runs for long. The simulator
# gets line numbers for backtraces; all else can be debugged. Large headers are
# compiled once for each level. gcc crashes on a header of another level, so they
# are not used if the flags may have changed since configure.
if QUICK
LEVEL_nodes = -O1 -g
LEVEL_sim = -O1 -g1
LEVEL_cold = -O0 -g
COLD = tests/% proto/% sim/cmd/% sim/nights/% sim/report/% sim/search/% \
	sim/sweep/% sim/linux/verbs/% sim/seedbed_test/verbs/%
if SANITIZE
if !FUZZ
# With sanitizers, clang's -O1 takes almost three times as long as -O0. So only
# the code that handles most events gets it.
LEVEL_cold += -g1
COLD += %
HOT = netmodel/% nodes/bytes.o nodes/effects.o nodes/hash.o nodes/member.o \
	nodes/raft/% nodes/tables/% sim/checks/checks.o sim/engine/cell% \
	sim/engine/queue/% sim/trace/digest%
endif
endif
LEVEL_NAME = $(if $(filter-out $(HOT),$(filter $(COLD),$@)),cold,$(if \
	$(filter nodes/%,$@),nodes,sim))
LEVEL = $(LEVEL_$(LEVEL_NAME)) $(if $(TRAINING),-O3)
OVERRIDDEN = $(filter-out file,$(origin CC) $(origin CPPFLAGS) $(origin CFLAGS))
PRECOMPILED = $(if $(TRAINING)$(OVERRIDDEN),, \
	-include quick/$(LEVEL_NAME).h)
PRECOMPILED_FILES = quick/nodes.h.gch quick/sim.h.gch quick/cold.h.gch
endif
BUILT_SOURCES += $(PRECOMPILED_FILES)
CLEANFILES += $(PRECOMPILED_FILES)
quick/%.h.gch: LEVEL = $(LEVEL_$*)
quick/%.h.gch: nodes/precompiled.h Makefile
	$(AM_V_GEN)@CC@ $(BASE_CPPFLAGS) @CPPFLAGS@ $(AM_CFLAGS) @CFLAGS@ \
	  -x c-header -o $@.tmp quick/$*.h && mv $@.tmp $@

include proto/local.mk
include nodes/local.mk
include netmodel/local.mk
include sim/local.mk
include plots/local.mk
include docs/local.mk
include packaging/local.mk
include tests/local.mk

$(addsuffix .o,$(HOST_FILES)): BANNED =

# The rules that a machine can judge, and a first look at what this is for.
.PHONY: check-style format compile_commands.json lint demo soak trained
trained:
	@MAKE="$(MAKE)" $(SHELL) $(top_srcdir)/tests/bench/train.sh \
	  "$(TRAIN_CFLAGS)"
mostlyclean-local:
	-test -f training || { rm -f trained; find . -name '*.gcda' -delete; }
check-style: all
	@bash $(top_srcdir)/tests/style/check_style.sh $(top_srcdir) .
FIND_C = find $(addprefix $(top_srcdir)/,proto nodes netmodel sim tests plots \
	packaging docs) -name '*.[ch]' ! -name '*.pb-c.*'
format:
	@$(FIND_C) -exec clang-format -i {} +
# A dry run as if all sources had changed, without the flags that only gcc knows.
# With -B instead of -W, make would really empty the files of dependencies.
CLEANFILES += compile_commands.json
compile_commands.json: $(BUILT_SOURCES)
	@$(MAKE) -n V=1 PRECOMPILED= MOVES_CFLAGS= UNION_CFLAGS= LTO= \
	  $$($(FIND_C) | sed 's/^/-W/') \
	  all-am $(check_PROGRAMS) $(EXTRA_PROGRAMS) | \
	sed -n -e 's,`test -f [^`]*`,$(top_srcdir)/,; s/ -MT .* -c / -c /' \
	  -e 's/ &&\\$$//; /pb-c\.c$$/d; / -c -o .*\.c$$/p' | \
	jq -Rne --arg directory "$$PWD" \
	  '[inputs | {$$directory, command: ., file: split(" ")[-1]}] | select(any)' >$@
lint: $(BUILT_SOURCES) tests/nodes/declared/node/bank.pb-c.c \
	tests/nodes/declared/node/notes.pb-c.c \
	tests/nodes/json/sample.pb-c.c
	@bash $(top_srcdir)/tests/style/lint.sh $(abs_top_srcdir) -std=gnu23 \
	  -D_GNU_SOURCE -DBENCH_TRAINED=0 '-DBENCH_SOURCE_TOP=""' \
	  '-DSANITIZER_REPORTS=""' \
	  -I$(abs_top_srcdir) -include $(abs_top_srcdir)/nodes/cold.h \
	  $(patsubst -I%,-isystem %,-I$(abs_top_builddir) $(GLIB_CFLAGS) \
	  $(JSON_CFLAGS) $(SQLITE_CFLAGS) $(UV_CFLAGS) $(LUA_CFLAGS) \
	  $(CHECK_CFLAGS) -I$(abs_top_builddir)/tests/nodes/declared/node)
demo: simulator
	@sh $(top_srcdir)/tests/demo.sh $(top_srcdir) .

# What ./autogen.sh builds. The simulator needs seedbed-node for nodes in
# processes of their own.
.PHONY: simulator test-programs
simulator: seedbed$(EXEEXT) seedbed-node$(EXEEXT)
test-programs: all
	@$(MAKE) $(AM_MAKEFLAGS) $(check_PROGRAMS) $(check_DATA)

# Some tests, without building all the others: `make test TEST=test_link`.
TEST = $(TESTS)
CHOSEN = $(filter $(addprefix %/,$(notdir $(TEST))),$(TESTS))
UNKNOWN = $(filter-out $(notdir $(CHOSEN)),$(notdir $(TEST)))
# Scripts also run the programs of these unit tests.
SHARED_UNITS = $(filter %/test_rules %/test_sandbox %/test_snapshots,$(UNIT_TESTS))
.PHONY: test
test: all
	@test -z "$(UNKNOWN)" || { \
	  echo "make test: found no test called $(UNKNOWN)" >&2; exit 1; }
	@$(MAKE) $(AM_MAKEFLAGS) $(check_DATA) \
	  $(filter-out $(UNIT_TESTS),$(check_PROGRAMS)) $(SHARED_UNITS)
	@rm -f $(CHOSEN:=.log) $(CHOSEN:=.trs)
	@$(MAKE) $(AM_MAKEFLAGS) $(CHOSEN:=.log)
	@for test in $(CHOSEN); do \
	  grep -q 'test-result: [PS]' $$test.trs || { cat $$test.log; exit 1; }; \
	done

# Every fuzz target for so many seconds: `make fuzz FUZZ_SECONDS=300`, in a build
# with --enable-fuzz.
FUZZ_SECONDS = 10
FUZZ_FLAGS = -max_total_time=$(FUZZ_SECONDS)
.PHONY: fuzz
fuzz: $(BUILT_SOURCES)
if FUZZ
	@$(MAKE) $(AM_MAKEFLAGS) $(FUZZERS)
	@for fuzzer in $(FUZZERS); do \
	  echo "  FUZZ     $$fuzzer"; \
	  seeds=$$(ls -d $(top_srcdir)/tests/fuzz/seeds/$${fuzzer##*/}/* 2>/dev/null | paste -sd,); \
	  $$fuzzer $(FUZZ_FLAGS) -artifact_prefix=$$fuzzer- $${seeds:+-seed_inputs=$$seeds} \
	    >$$fuzzer.log 2>&1 || { tail -n 40 $$fuzzer.log; exit 1; }; \
	done
else
	@echo "make fuzz: configure with --enable-fuzz CC=clang-22" >&2; exit 1
endif

# Many seeds of every scenario, for a night: `make soak SEEDS=1..100000`. Goes
# through all of them, and on where it was stopped; then fails when some seed
# did not pass, and says how many there were.
SEEDS = 1..10000
SOAK_OTHERS = 1..200
SOAK_OUT = soak
SOAK_OPTIONS =
# The broker's long live tests come first. A slow machine does not fail them.
SOAK_LIVE = throughput scaling memory sustained
soak: all $(MYCELIUM_CLIENTS)
	@$(if $(SOAK_LIVE),$(MYCELIUM_FULL) $(SOAK_LIVE),true); live=$$?; \
	sh $(top_srcdir)/tests/nightly/soak_all.sh $(top_srcdir) $(SEEDS) $(SOAK_OTHERS) \
	  $(SOAK_OUT) $(SOAK_OPTIONS) && case $$live in 0 | 2) ;; *) \
	  echo "make soak: a live test of the broker has failed" >&2; exit 1 ;; esac

# How soon the planted bugs are found, for a night: goes on where it was when it
# was stopped. bugs-publish puts what came out into the source tree.
BUGS_OUT = bugs-measure
BUGS_FLAGS =
.PHONY: bugs-measure bugs-publish
bugs-measure: all
	@SEEDBED_SCENARIOS=$(top_srcdir)/tests/scenarios \
	  SEEDBED_PLOTS=`cd $(top_srcdir) && pwd`/plots ./seedbed bugs \
	  --measure --out $(BUGS_OUT) $(BUGS_FLAGS)
bugs-publish:
	cp $(BUGS_OUT)/bugs.csv $(top_srcdir)/tests/bugs
	cp $(BUGS_OUT)/bugs.svg $(top_srcdir)/docs/pictures
	@echo "Now update the summary in tests/bugs/results.md."

# Where things are installed, and where they came from. Only the files that need
# to know include it, so that the others compile alike in every checkout.
BUILT_SOURCES += folders.h
CLEANFILES += folders.h
folders.h: Makefile
	$(AM_V_GEN){ \
	  echo '#define SEEDBED_BINDIR "$(bindir)"'; \
	  echo '#define SEEDBED_PKGDATADIR "$(pkgdatadir)"'; \
	  echo '#define SEEDBED_PKGLIBEXECDIR "$(pkglibexecdir)"'; \
	  echo '#define SEEDBED_SOURCEDIR "$(abs_top_srcdir)"'; } >$@

# Also for `make seedbed` in a fresh build: what is generated comes first.
$(libnodes_a_OBJECTS) $(liblive_a_OBJECTS) $(seedbed_cluster_OBJECTS) \
$(libsim_a_OBJECTS) $(seedbed_OBJECTS) $(seedbed_node_OBJECTS): | $(BUILT_SOURCES)
