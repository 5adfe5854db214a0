# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/script_checks.c %D%/script_checks.h
libsim_a_SOURCES += %D%/scripts_companion.c %D%/scripts_companion.h

EXTRA_DIST += %D%/README.md
