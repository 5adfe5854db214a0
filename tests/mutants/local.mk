# SPDX-License-Identifier: Apache-2.0
# Small changes of the node code that the scenarios have to find.
SLOW_TESTS += %D%/test_mutants.sh
EXTRA_DIST += %D%/README.md %D%/hunt_mutants.pl %D%/mutations.pl %D%/costs.txt
EXTRA_DIST += %D%/duties.txt %D%/equivalent.txt %D%/not_run.txt %D%/promises.txt %D%/swim.txt

# One changed file is compiled, and its object is linked before the archives that
# have the original.
MUTANT_CC = $(CC) $(DIALECT) -D_GNU_SOURCE -I$(abs_top_srcdir) \
	-I$(abs_top_builddir) -include $(abs_top_srcdir)/nodes/cold.h -fPIC \
	$(GLIB_CFLAGS) $(PROTOBUFC_CFLAGS) $(LUA_CFLAGS) $(SANITIZE_CFLAGS) $(CFLAGS)
MUTANT_LINK = $(CC) $(CFLAGS) $(SANITIZE_CFLAGS) $(LTO_OFF) $(FAST_LINKER) \
	-rdynamic $(LDFLAGS)
.PHONY: mutants
mutants: all
	@MUTANT_CC='$(MUTANT_CC)' MUTANT_LINK='$(MUTANT_LINK)' \
	  MUTANT_LIBS='$(seedbed_OBJECTS) $(seedbed_LDADD)' \
	  perl $(srcdir)/%D%/hunt_mutants.pl $(srcdir)
EXTRA_DIST += %D%/results.md
