# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/task_companion.c %D%/task_companion.h

EXTRA_DIST += %D%/README.md

libsim_a_SOURCES += %D%/census.c %D%/census.h %D%/census_metrics.c
libsim_a_SOURCES += %D%/census_chart.c %D%/census_text.c
libsim_a_SOURCES += %D%/task_words.c %D%/task_words.h
