# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/ledger.c %D%/ledger.h %D%/ledger_names.c %D%/ledger_private.h
libsim_a_SOURCES += %D%/ledger_leader.c %D%/ledger_queue.c %D%/ledger_queue.h
libsim_a_SOURCES += %D%/ledger_model.c %D%/ledger_model.h %D%/ledger_submit.c
libsim_a_SOURCES += %D%/ledger_executor.c %D%/ledger_output.c %D%/ledger_process.c
libsim_a_SOURCES += %D%/ledger_results.c
libsim_a_SOURCES += %D%/task_companion.c %D%/task_companion.h

EXTRA_DIST += %D%/README.md

libsim_a_SOURCES += %D%/census.c %D%/census.h %D%/census_metrics.c
libsim_a_SOURCES += %D%/census_chart.c %D%/census_text.c
libsim_a_SOURCES += %D%/task_words.c %D%/task_words.h
