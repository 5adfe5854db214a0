# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/job_companion.c %D%/job_companion.h

EXTRA_DIST += %D%/README.md
