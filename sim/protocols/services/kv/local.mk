# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/kv_companion.c %D%/kv_companion.h
libsim_a_SOURCES += %D%/kv_words.c %D%/kv_words.h
libsim_a_SOURCES += %D%/kv_workload.c %D%/kv_workload.h

EXTRA_DIST += %D%/README.md
