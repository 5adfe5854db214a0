# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/findings.c %D%/findings.h
libsim_a_SOURCES += %D%/findings_export.c %D%/findings_print.c

EXTRA_DIST += %D%/README.md
