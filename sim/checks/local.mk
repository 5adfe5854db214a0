# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/after_faults.h
libsim_a_SOURCES += %D%/catch_up.c %D%/catch_up.h
libsim_a_SOURCES += %D%/check_table.c %D%/check_table.h
libsim_a_SOURCES += %D%/checks.c %D%/checks.h %D%/checks.def
libsim_a_SOURCES += %D%/checks_answers.c %D%/checks_answers.h
libsim_a_SOURCES += %D%/checks_leaders.c %D%/checks_leaders.h
libsim_a_SOURCES += %D%/checks_liveness.c %D%/checks_liveness.h
libsim_a_SOURCES += %D%/lasting.c %D%/lasting.h
libsim_a_SOURCES += %D%/checks_private.h %D%/checks_setup.c
libsim_a_SOURCES += %D%/core_quorum.c %D%/core_quorum.h
libsim_a_SOURCES += %D%/criteria.c %D%/criteria.h
libsim_a_SOURCES += %D%/criteria_data.c %D%/criteria_data.h
libsim_a_SOURCES += %D%/criteria_private.h
libsim_a_SOURCES += %D%/criteria_result.c %D%/criteria_setup.c
libsim_a_SOURCES += %D%/criterion.c %D%/criterion.h
libsim_a_SOURCES += %D%/evidence.c %D%/evidence.h
libsim_a_SOURCES += %D%/failure_text.c %D%/failure_text.h
libsim_a_SOURCES += %D%/properties.c %D%/properties.h

EXTRA_DIST += %D%/README.md
