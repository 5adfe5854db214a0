# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/audit.c %D%/audit.h
libsim_a_SOURCES += %D%/audit_chart.c
libsim_a_SOURCES += %D%/audit_events.c
libsim_a_SOURCES += %D%/audit_members.c
libsim_a_SOURCES += %D%/audit_raft.c
libsim_a_SOURCES += %D%/roster_companion.c %D%/roster_companion.h

EXTRA_DIST += %D%/README.md
