# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/carrier.c %D%/carrier.h
libsim_a_SOURCES += %D%/cluster_inline.c
libsim_a_SOURCES += %D%/cluster_process.c
libsim_a_SOURCES += %D%/crash_box.c %D%/crash_box.h
libsim_a_SOURCES += %D%/death_cause.c %D%/death_cause.h
libsim_a_SOURCES += %D%/debugger.c %D%/debugger.h
libsim_a_SOURCES += %D%/diversion.c %D%/diversion.h
libsim_a_SOURCES += %D%/mutant.c %D%/mutant.h
libsim_a_SOURCES += %D%/mutation_target.c %D%/mutation_target.h
libsim_a_SOURCES += %D%/placement.c %D%/placement.h
libsim_a_SOURCES += %D%/process.c %D%/process.h
libsim_a_SOURCES += %D%/mailbox_words.h

# They deal with the real machine.
HOST_FILES += %D%/cluster_process
HOST_FILES += %D%/crash_box
HOST_FILES += %D%/death_cause
HOST_FILES += %D%/debugger
HOST_FILES += %D%/diversion
HOST_FILES += %D%/placement
HOST_FILES += %D%/process

EXTRA_DIST += %D%/README.md
