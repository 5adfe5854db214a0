# SPDX-License-Identifier: Apache-2.0
# What tests share: records and worlds made by hand, a small cluster.
check_LIBRARIES += %D%/libhelpers.a
%C%_libhelpers_a_SOURCES = %D%/maker.c %D%/maker.h
%C%_libhelpers_a_SOURCES += %D%/maker_run.c %D%/maker_run.h
%C%_libhelpers_a_SOURCES += %D%/rig.c %D%/rig.h
%C%_libhelpers_a_SOURCES += tests/nodes/live/live_cluster.c \
	tests/nodes/live/live_cluster.h
%C%_libhelpers_a_SOURCES += tests/nodes/live/mirror_node.c \
	tests/nodes/live/mirror_node.h
%C%_libhelpers_a_SOURCES += tests/nodes/raft/raft_net.c tests/nodes/raft/raft_net.h
%C%_libhelpers_a_SOURCES += tests/nodes/raft/raft_net_checks.c
%C%_libhelpers_a_SOURCES += tests/nodes/raft/raft_net_client.c
%C%_libhelpers_a_SOURCES += tests/nodes/raft/raft_net_disk.c
%C%_libhelpers_a_SOURCES += tests/nodes/raft/raft_net_kv.c
%C%_libhelpers_a_SOURCES += tests/nodes/raft/raft_net_kv.h
%C%_libhelpers_a_SOURCES += tests/nodes/raft/raft_net_links.c
%C%_libhelpers_a_SOURCES += tests/nodes/raft/raft_net_private.h
%C%_libhelpers_a_SOURCES += tests/nodes/raft/raft_net_queue.c
%C%_libhelpers_a_SOURCES += tests/sim/checks/check_script.c \
	tests/sim/checks/check_script.h
%C%_libhelpers_a_SOURCES += nodes/services/kv/tool/kv_client.c nodes/services/kv/tool/kv_client.h

EXTRA_DIST += %D%/chromium.js %D%/command.sh %D%/skip.sh %D%/tshark.sh %D%/svg_only/gnuplot
check_PROGRAMS += %D%/check_json
%C%_check_json_LDADD = $(JSON_LIBS) $(GLIB_LIBS)
# A run made by hand, written by every observer into one folder.
check_PROGRAMS += %D%/make_run
TEST_MODULES += %D%/unsteady.so
EXTRA_DIST += %D%/unsteady.c
%D%/unsteady.so: %D%/unsteady.c

SHELL_TESTS += %D%/test_driver.sh
EXTRA_DIST += %D%/README.md %D%/driver.sh %D%/slowest.sh
%C%_libhelpers_a_SOURCES += %D%/broker_rig.c %D%/broker_rig.h
