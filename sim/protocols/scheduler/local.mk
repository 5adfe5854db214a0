# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/task_checks.c %D%/task_checks.h %D%/task_checks_names.c %D%/task_checks_private.h
libsim_a_SOURCES += %D%/task_checks_leader.c %D%/task_checks_queue.c %D%/task_checks_queue.h
libsim_a_SOURCES += %D%/task_checks_shadow.c %D%/task_checks_shadow.h %D%/task_checks_liveness.c
libsim_a_SOURCES += %D%/task_checks_model.c %D%/task_checks_model.h %D%/task_checks_submit.c
libsim_a_SOURCES += %D%/task_checks_executor.c %D%/task_checks_output.c %D%/task_checks_process.c
libsim_a_SOURCES += %D%/task_checks_results.c %D%/task_checks_answers.c %D%/task_checks_reasons.c
libsim_a_SOURCES += %D%/task_checks_waits.c %D%/task_checks_cron.c
libsim_a_SOURCES += %D%/task_companion.c %D%/task_companion.h

EXTRA_DIST += %D%/README.md

libsim_a_SOURCES += %D%/task_metrics.c %D%/task_metrics.h %D%/task_metrics_totals.c
libsim_a_SOURCES += %D%/task_metrics.def
libsim_a_SOURCES += %D%/task_metrics_chart.c %D%/task_metrics_text.c
libsim_a_SOURCES += %D%/task_words.c %D%/task_words.h
