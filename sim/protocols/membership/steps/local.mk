# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/jury.c
libsim_a_SOURCES += %D%/jury.h
libsim_a_SOURCES += %D%/jury_companion.c
libsim_a_SOURCES += %D%/jury_companion.h

EXTRA_DIST += %D%/README.md
