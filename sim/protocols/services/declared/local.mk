# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/declared_companion.c %D%/declared_companion.h
libsim_a_SOURCES += %D%/call_checks.c %D%/call_checks.h

EXTRA_DIST += %D%/README.md
