# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/tries.c %D%/tries.h
libsim_a_SOURCES += %D%/tries_again.c
libsim_a_SOURCES += %D%/try_judge.c %D%/try_judge.h
libsim_a_SOURCES += %D%/try_look.c %D%/try_look.h
libsim_a_SOURCES += %D%/try_requests.c %D%/try_requests.h
libsim_a_SOURCES += %D%/try_rows.c %D%/try_rows.h
libsim_a_SOURCES += %D%/try_runs.c %D%/try_runs.h
libsim_a_SOURCES += %D%/try_state.c %D%/try_state.h
libsim_a_SOURCES += %D%/try_symptom.c %D%/try_symptom.h

EXTRA_DIST += %D%/README.md
