# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/steps_checks.c
libsim_a_SOURCES += %D%/steps_checks.h
libsim_a_SOURCES += %D%/steps_companion.c
libsim_a_SOURCES += %D%/steps_companion.h

EXTRA_DIST += %D%/README.md
