# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_cluster_process
UNIT_TESTS += %D%/test_crash_box
UNIT_TESTS += %D%/test_many_bugs
UNIT_TESTS += %D%/test_placement
SHELL_TESTS += %D%/test_crash.sh
SHELL_TESTS += %D%/test_death_cause.sh
SHELL_TESTS += %D%/test_old_node.sh
SLOW_TESTS += %D%/test_large_input.sh
SLOW_TESTS += %D%/test_sanitized_nodes.sh %D%/test_line_counts.sh
SLOW_TESTS += %D%/test_printed.sh

%C%_test_cluster_process_SOURCES = %D%/test_cluster_process.c \
	%D%/bad_node.c %D%/bad_node.h
check_PROGRAMS += %D%/bad_node
%C%_bad_node_SOURCES = %D%/bad_node_main.c %D%/bad_node.c %D%/bad_node.h
%C%_bad_node_LDADD = libseedbed-node.a $(GLIB_LIBS)
# Older than the simulator: it links nothing of today.
check_PROGRAMS += %D%/old_node
%C%_old_node_LDADD =
# With a table of planted bugs of its own.
%D%/test_many_bugs.o: AM_CPPFLAGS += -iquote $(srcdir)/%D%/many_bugs
EXTRA_DIST += %D%/many_bugs/nodes/bugs.def
TEST_MODULES += %D%/bad_module.so
EXTRA_DIST += %D%/bad_module.c
%D%/bad_module.so: %D%/bad_module.c %D%/bad_node.c
# Tests compile it, with and without sanitizers.
EXTRA_DIST += %D%/doomed.c %D%/doomed.sh
TEST_MODULES += %D%/talker.so
EXTRA_DIST += %D%/talker.c
%D%/talker.so: %D%/talker.c
