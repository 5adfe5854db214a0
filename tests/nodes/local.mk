# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_buggify
UNIT_TESTS += %D%/test_client_loop
UNIT_TESTS += %D%/test_client_pace
UNIT_TESTS += %D%/test_config
UNIT_TESTS += %D%/test_frame
UNIT_TESTS += %D%/test_packed
UNIT_TESTS += %D%/test_member
UNIT_TESTS += %D%/test_quantity
UNIT_TESTS += %D%/test_script
SHELL_TESTS += %D%/test_children.sh
SHELL_TESTS += %D%/test_client_model.sh
SHELL_TESTS += %D%/test_far_clients.sh
SHELL_TESTS += %D%/test_companion.sh
SHELL_TESTS += %D%/test_inspect.sh
SLOW_TESTS += %D%/test_other_raft.sh
SHELL_TESTS += %D%/test_own_events.sh
SHELL_TESTS += %D%/test_own_program.sh

# The example, as a stranger would build it.
check_PROGRAMS += %D%/echo
%C%_echo_SOURCES = nodes/examples/echo/echo.c nodes/examples/echo/echo.h \
	nodes/examples/echo/echo_process.c
%C%_echo_LDADD = libseedbed-node.a $(GLIB_LIBS)
TEST_MODULES += %D%/echo.so
%D%/echo.so: nodes/examples/echo/echo.c nodes/examples/echo/echo_module.c \
	nodes/examples/echo/echo_companion.c nodes/examples/echo/echo_client.c
TEST_MODULES += %D%/echo_stuck.so
%D%/echo_stuck.so: nodes/examples/echo/echo.c nodes/examples/echo/echo_companion.c \
	nodes/examples/echo/echo_client.c %D%/echo_stuck.c

TEST_MODULES += %D%/other_raft.so
%D%/other_raft.so: %D%/other_raft.c
TEST_MODULES += %D%/spawner.so
%D%/spawner.so: %D%/spawner.c nodes/member.c
TEST_MODULES += %D%/stating.so
%D%/stating.so: %D%/stating.c

SHELL_TESTS += %D%/test_both_hosts.sh
TEST_MODULES += %D%/learner.so
%D%/learner.so: %D%/learner.c

SHELL_TESTS += %D%/test_waiting_facts.sh
TEST_MODULES += %D%/waiting_facts.so
%D%/waiting_facts.so: %D%/waiting_facts.c

EXTRA_DIST += %D%/border.cc %D%/echo_stuck.c %D%/other_raft.c %D%/stating.c
EXTRA_DIST += %D%/learner.c %D%/spawner.c %D%/waiting_facts.c
