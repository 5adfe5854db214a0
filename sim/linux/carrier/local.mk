# SPDX-License-Identifier: Apache-2.0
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

# They deal with the real machine.
HOST_FILES += %D%/cluster_linux
HOST_FILES += %D%/core_file
HOST_FILES += %D%/function_table
HOST_FILES += %D%/input_log
HOST_FILES += %D%/linux_snapshot
HOST_FILES += %D%/memory_guard
HOST_FILES += %D%/scan_cache

EXTRA_DIST += %D%/README.md
