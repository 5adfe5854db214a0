# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/disk.c %D%/disk.h
libsim_a_SOURCES += %D%/disk_directory.c
libsim_a_SOURCES += %D%/disk_chunk.c %D%/disk_chunk.h
libsim_a_SOURCES += %D%/disk_content.c
libsim_a_SOURCES += %D%/disk_corruption.c
libsim_a_SOURCES += %D%/disk_file.c %D%/disk_file.h
libsim_a_SOURCES += %D%/disk_journal.c %D%/disk_names.h
libsim_a_SOURCES += %D%/disk_private.h

EXTRA_DIST += %D%/README.md
