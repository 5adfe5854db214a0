# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/duties.def
libsim_a_SOURCES += %D%/duties_companion.c %D%/duties_companion.h
libsim_a_SOURCES += %D%/duty_configurations.c %D%/duty_configurations.h
libsim_a_SOURCES += %D%/duty_disk.c %D%/duty_disk.h
libsim_a_SOURCES += %D%/duty_files.c %D%/duty_files.h
libsim_a_SOURCES += %D%/duty_follower.c %D%/duty_follower.h
libsim_a_SOURCES += %D%/duty_ideal.c %D%/duty_ideal.h
libsim_a_SOURCES += %D%/duty_kv.c %D%/duty_kv.h
libsim_a_SOURCES += %D%/duty_leader.c %D%/duty_leader.h
libsim_a_SOURCES += %D%/duty_links.c %D%/duty_links.h
libsim_a_SOURCES += %D%/duty_members.c %D%/duty_members.h
libsim_a_SOURCES += %D%/duty_reads.c %D%/duty_reads.h
libsim_a_SOURCES += %D%/duty_requests.c %D%/duty_requests.h
libsim_a_SOURCES += %D%/duty_sessions.c %D%/duty_sessions.h
libsim_a_SOURCES += %D%/duty_step.c %D%/duty_step.h
libsim_a_SOURCES += %D%/duty_votes.c %D%/duty_votes.h
libsim_a_SOURCES += %D%/duty_wire.c %D%/duty_wire.h

EXTRA_DIST += %D%/README.md
