# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/arguments.c %D%/arguments.h
libsim_a_SOURCES += %D%/backtrace.c %D%/backtrace.h
libsim_a_SOURCES += %D%/build_id.c %D%/build_id.h
libsim_a_SOURCES += %D%/command_words.c %D%/command_words.h
libsim_a_SOURCES += %D%/ddmin.c %D%/ddmin.h
libsim_a_SOURCES += %D%/git_ignore.c %D%/git_ignore.h
libsim_a_SOURCES += %D%/growth.c %D%/growth.h
libsim_a_SOURCES += %D%/heap.c %D%/heap.h
libsim_a_SOURCES += %D%/histogram.c %D%/histogram.h
libsim_a_SOURCES += %D%/html.c %D%/html.h
libsim_a_SOURCES += %D%/index_ring.h
libsim_a_SOURCES += %D%/json_read.c %D%/json_read.h
libsim_a_SOURCES += %D%/json_text.c %D%/json_text.h
libsim_a_SOURCES += %D%/list_table.c %D%/list_table.h
libsim_a_SOURCES += %D%/mask.c %D%/mask.h
libsim_a_SOURCES += %D%/network_fs.c %D%/network_fs.h
libsim_a_SOURCES += %D%/one_line.c %D%/one_line.h
libsim_a_SOURCES += %D%/pinned_file.c %D%/pinned_file.h
libsim_a_SOURCES += %D%/pinned_names.c %D%/pinned_names.h
libsim_a_SOURCES += %D%/pool.c %D%/pool.h
libsim_a_SOURCES += %D%/real_clock.c %D%/real_clock.h
libsim_a_SOURCES += %D%/scratch.c %D%/scratch.h
libsim_a_SOURCES += %D%/shell_word.c %D%/shell_word.h
libsim_a_SOURCES += %D%/statistics.c %D%/statistics.h
libsim_a_SOURCES += %D%/streams.c %D%/streams.h
libsim_a_SOURCES += %D%/terminal.c %D%/terminal.h
libsim_a_SOURCES += %D%/untar.c %D%/untar.h
libsim_a_SOURCES += %D%/utf16.h
libsim_a_SOURCES += %D%/whole_dir.c %D%/whole_dir.h
libsim_a_SOURCES += %D%/whole_file.c %D%/whole_file.h

# They deal with the real machine.
HOST_FILES += %D%/backtrace
HOST_FILES += %D%/build_id
HOST_FILES += %D%/pinned_file
HOST_FILES += %D%/pinned_names
HOST_FILES += %D%/pool
HOST_FILES += %D%/real_clock
HOST_FILES += %D%/whole_dir
HOST_FILES += %D%/whole_file

EXTRA_DIST += %D%/README.md
libsim_a_SOURCES += %D%/mount_wire.h
libsim_a_SOURCES += %D%/wait_trend.c %D%/wait_trend.h
libsim_a_SOURCES += %D%/libarchive.c %D%/libarchive.h
libsim_a_SOURCES += %D%/word_list.h
libsim_a_SOURCES += %D%/compare.h
