# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/broker_companion.c %D%/broker_companion.h
libsim_a_SOURCES += %D%/quota.c %D%/quota.h

EXTRA_DIST += %D%/README.md
