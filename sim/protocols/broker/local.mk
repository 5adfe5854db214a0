# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/broker_companion.c %D%/broker_companion.h
libsim_a_SOURCES += %D%/quota.c %D%/quota.h

EXTRA_DIST += %D%/README.md

libsim_a_SOURCES += %D%/broker_words.c %D%/broker_words.h
libsim_a_SOURCES += %D%/meter.c %D%/meter.h %D%/meter_chart.c \
	%D%/meter_groups.c %D%/meter_metrics.c %D%/meter_text.c
