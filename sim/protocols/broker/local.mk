# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/broker_companion.c %D%/broker_companion.h
libsim_a_SOURCES += %D%/quota.c %D%/quota.h
libsim_a_SOURCES += %D%/tracker.c %D%/tracker.h %D%/tracker_private.h
libsim_a_SOURCES += %D%/tracker_client.c
libsim_a_SOURCES += %D%/tracker_delivery.c
libsim_a_SOURCES += %D%/tracker_disk.c
libsim_a_SOURCES += %D%/tracker_drain.c
libsim_a_SOURCES += %D%/tracker_group.c
libsim_a_SOURCES += %D%/tracker_idle.c
libsim_a_SOURCES += %D%/tracker_link.c
libsim_a_SOURCES += %D%/tracker_log.c
libsim_a_SOURCES += %D%/tracker_names.c
libsim_a_SOURCES += %D%/tracker_topic.c

EXTRA_DIST += %D%/README.md

libsim_a_SOURCES += %D%/broker_words.c %D%/broker_words.h
libsim_a_SOURCES += %D%/meter.c %D%/meter.h %D%/meter_chart.c \
	%D%/meter_groups.c %D%/meter_metrics.c %D%/meter_text.c %D%/meter_topics.c
