# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/broker.c %D%/broker.h
libnodes_a_SOURCES += %D%/broker_client.c %D%/broker_client.h
libnodes_a_SOURCES += %D%/broker_cluster.c %D%/broker_cluster.h
libnodes_a_SOURCES += %D%/broker_dead.c %D%/broker_dead.h
libnodes_a_SOURCES += %D%/broker_delete.c %D%/broker_delete.h
libnodes_a_SOURCES += %D%/broker_pattern_repair.c
libnodes_a_SOURCES += %D%/broker_dispatch.c %D%/broker_dispatch.h
libnodes_a_SOURCES += %D%/broker_facts.c %D%/broker_facts.h
libnodes_a_SOURCES += %D%/broker_group.c %D%/broker_group.h
libnodes_a_SOURCES += %D%/broker_http.c %D%/broker_http.h
libnodes_a_SOURCES += %D%/broker_inspect.c
libnodes_a_SOURCES += %D%/broker_list.c %D%/broker_list.h
libnodes_a_SOURCES += %D%/broker_metrics.c %D%/broker_metrics.h
libnodes_a_SOURCES += %D%/broker_packet.c %D%/broker_packet.h
libnodes_a_SOURCES += %D%/broker_pattern.c %D%/broker_pattern.h
libnodes_a_SOURCES += %D%/broker_program.c %D%/broker_program.h
libnodes_a_SOURCES += %D%/broker_publish.c %D%/broker_publish.h
libnodes_a_SOURCES += %D%/broker_reply.c %D%/broker_reply.h
libnodes_a_SOURCES += %D%/broker_retention.c %D%/broker_retention.h
libnodes_a_SOURCES += %D%/broker_room.c %D%/broker_room.h
libnodes_a_SOURCES += %D%/broker_settle.c %D%/broker_settle.h
libnodes_a_SOURCES += %D%/broker_snapshot.c %D%/broker_snapshot.h
libnodes_a_SOURCES += %D%/broker_subscribe.c %D%/broker_subscribe.h
libnodes_a_SOURCES += %D%/broker_topic.c %D%/broker_topic.h

EXTRA_DIST += %D%/README.md
