# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/counter_companion.c %D%/counter_companion.h

EXTRA_DIST += %D%/README.md
