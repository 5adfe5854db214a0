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

# They deal with the real machine.
HOST_FILES += %D%/cluster_linux
HOST_FILES += %D%/cluster_process
HOST_FILES += %D%/core_file
HOST_FILES += %D%/crash_box
HOST_FILES += %D%/death_cause
HOST_FILES += %D%/debugger
HOST_FILES += %D%/diversion
HOST_FILES += %D%/function_table
HOST_FILES += %D%/input_log
HOST_FILES += %D%/linux_snapshot
HOST_FILES += %D%/memory_guard
HOST_FILES += %D%/placement
HOST_FILES += %D%/process
HOST_FILES += %D%/scan_cache

EXTRA_DIST += %D%/README.md

if LINUX
libsim_a_SOURCES += %D%/call_frame.c %D%/call_frame.h
libsim_a_SOURCES += %D%/cluster_linux.c %D%/cluster_linux.h
libsim_a_SOURCES += %D%/cluster_linux_private.h
libsim_a_SOURCES += %D%/code_scan.c %D%/code_scan.h
libsim_a_SOURCES += %D%/core_file.c %D%/core_file.h
libsim_a_SOURCES += %D%/function_table.c %D%/function_table.h
libsim_a_SOURCES += %D%/go_symbols.c %D%/go_symbols.h
libsim_a_SOURCES += %D%/input_log.c %D%/input_log.h
libsim_a_SOURCES += %D%/linux_snapshot.c %D%/linux_snapshot.h
libsim_a_SOURCES += %D%/memory_guard.c %D%/memory_guard.h
libsim_a_SOURCES += %D%/scan_cache.c %D%/scan_cache.h
endif
