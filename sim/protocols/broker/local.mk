# SPDX-License-Identifier: Apache-2.0
libsim_a_SOURCES += %D%/broker_companion.c %D%/broker_companion.h
libsim_a_SOURCES += %D%/consumer_expect.c %D%/consumer_expect.h
libsim_a_SOURCES += %D%/message_checks.c %D%/message_checks.h %D%/message_checks_private.h
libsim_a_SOURCES += %D%/message_checks_client.c
libsim_a_SOURCES += %D%/message_checks_delete.c
libsim_a_SOURCES += %D%/message_checks_delivery.c
libsim_a_SOURCES += %D%/message_checks_disk.c
libsim_a_SOURCES += %D%/message_checks_drain.c %D%/message_checks_waits.c
libsim_a_SOURCES += %D%/message_checks_group.c
libsim_a_SOURCES += %D%/message_checks_idle.c
libsim_a_SOURCES += %D%/message_checks_limits.c
libsim_a_SOURCES += %D%/message_checks_link.c
libsim_a_SOURCES += %D%/message_checks_list.c
libsim_a_SOURCES += %D%/message_checks_log.c
libsim_a_SOURCES += %D%/message_checks_names.c
libsim_a_SOURCES += %D%/message_checks_topic.c

EXTRA_DIST += %D%/README.md

libsim_a_SOURCES += %D%/broker_words.c %D%/broker_words.h
libsim_a_SOURCES += %D%/message_metrics.def
libsim_a_SOURCES += %D%/message_metrics.c %D%/message_metrics.h %D%/message_metrics_chart.c \
	%D%/message_metrics_groups.c %D%/message_metrics_totals.c %D%/message_metrics_waits.c %D%/message_metrics_text.c %D%/message_metrics_topics.c
