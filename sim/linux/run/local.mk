# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/damaged_files.c %D%/damaged_files.h
libsim_a_SOURCES += %D%/declared_tree.c %D%/declared_tree.h
libsim_a_SOURCES += %D%/explanation.c %D%/explanation.h
libsim_a_SOURCES += %D%/hang.c %D%/hang.h
libsim_a_SOURCES += %D%/host_files.c %D%/host_files.h
libsim_a_SOURCES += %D%/last_words.c %D%/last_words.h
libsim_a_SOURCES += %D%/run_health.c %D%/run_health.h
libsim_a_SOURCES += %D%/run_plugin.c
libsim_a_SOURCES += %D%/run_recovery.c %D%/run_recovery.h
libsim_a_SOURCES += %D%/node_files.c %D%/node_files.h
libsim_a_SOURCES += %D%/visit.c %D%/visit.h
libsim_a_SOURCES += %D%/run_branch.c %D%/run_branch.h
libsim_a_SOURCES += %D%/run_slot.c %D%/run_slot.h
libsim_a_SOURCES += %D%/snapshots_plugin.c

# They deal with the real machine.
HOST_FILES += %D%/run_branch
HOST_FILES += %D%/run_slot
HOST_FILES += %D%/snapshots_plugin

EXTRA_DIST += %D%/README.md
