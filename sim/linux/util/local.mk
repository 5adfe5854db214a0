# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/bind_dates.c %D%/bind_dates.h
libsim_a_SOURCES += %D%/bind_index.c %D%/bind_index.h
libsim_a_SOURCES += %D%/file_cache.c %D%/file_cache.h
libsim_a_SOURCES += %D%/pattern.h
libsim_a_SOURCES += %D%/pinned_copies.c %D%/pinned_copies.h
libsim_a_SOURCES += %D%/process_tree.c %D%/process_tree.h
libsim_a_SOURCES += %D%/suite_progress.c %D%/suite_progress.h

# They deal with the real machine.
HOST_FILES += %D%/bind_dates
HOST_FILES += %D%/bind_index
HOST_FILES += %D%/pinned_copies
HOST_FILES += %D%/process_tree

EXTRA_DIST += %D%/README.md
