# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/pubsub.c %D%/pubsub.h %D%/pubsub_role.h
libnodes_a_SOURCES += %D%/pubsub_consumer.c %D%/pubsub_consumer.h
libnodes_a_SOURCES += %D%/pubsub_deletion.c %D%/pubsub_deletion.h
libnodes_a_SOURCES += %D%/pubsub_positions.c %D%/pubsub_positions.h
libnodes_a_SOURCES += %D%/pubsub_producer.c %D%/pubsub_producer.h

EXTRA_DIST += %D%/README.md
