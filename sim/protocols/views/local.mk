# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/views.c %D%/views.h
libsim_a_SOURCES += %D%/views_agreement.c %D%/views_companion.c %D%/views_companion.h
libsim_a_SOURCES += %D%/views_detection.c %D%/views_load.c %D%/views_mistakes.c
libsim_a_SOURCES += %D%/views_order.c

EXTRA_DIST += %D%/README.md
