# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/traffic.c %D%/traffic.h
libnodes_a_SOURCES += %D%/traffic_consumer.c %D%/traffic_consumer.h
libnodes_a_SOURCES += %D%/traffic_lister.c %D%/traffic_lister.h
libnodes_a_SOURCES += %D%/traffic_admin.c %D%/traffic_admin.h
libnodes_a_SOURCES += %D%/traffic_producer.c %D%/traffic_producer.h

EXTRA_DIST += %D%/README.md
