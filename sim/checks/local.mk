# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/catch_up.c %D%/catch_up.h
libsim_a_SOURCES += %D%/check_table.c %D%/check_table.h
libsim_a_SOURCES += %D%/checks.c %D%/checks.h %D%/checks.def
libsim_a_SOURCES += %D%/checks_answers.c %D%/checks_answers.h
libsim_a_SOURCES += %D%/checks_leaders.c %D%/checks_leaders.h
libsim_a_SOURCES += %D%/checks_liveness.c %D%/checks_liveness.h
libsim_a_SOURCES += %D%/checks_private.h %D%/checks_setup.c
libsim_a_SOURCES += %D%/cluster_view.c %D%/cluster_view.h
libsim_a_SOURCES += %D%/core_quorum.c %D%/core_quorum.h
libsim_a_SOURCES += %D%/coverage.c %D%/coverage.h
libsim_a_SOURCES += %D%/criteria.c %D%/criteria.h
libsim_a_SOURCES += %D%/criteria_data.c %D%/criteria_data.h
libsim_a_SOURCES += %D%/criteria_private.h
libsim_a_SOURCES += %D%/criteria_result.c %D%/criteria_setup.c
libsim_a_SOURCES += %D%/criterion.c %D%/criterion.h
libsim_a_SOURCES += %D%/leadership.c %D%/leadership.h
libsim_a_SOURCES += %D%/membership.c %D%/membership.h
libsim_a_SOURCES += %D%/metrics.c %D%/metrics.h %D%/metrics.def
libsim_a_SOURCES += %D%/metrics_files.c %D%/metrics_private.h
libsim_a_SOURCES += %D%/outage.c %D%/outage.h
libsim_a_SOURCES += %D%/reached.c %D%/reached.h
libsim_a_SOURCES += %D%/charts.c %D%/charts.h
libsim_a_SOURCES += %D%/backdrop.c %D%/backdrop.h
libsim_a_SOURCES += %D%/bars.c %D%/bars.h
libsim_a_SOURCES += %D%/curve.c %D%/curve.h

EXTRA_DIST += %D%/README.md
