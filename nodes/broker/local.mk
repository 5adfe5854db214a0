# SPDX-License-Identifier: Apache-2.0
libnodes_a_SOURCES += %D%/broker_packet.c %D%/broker_packet.h

EXTRA_DIST += %D%/README.md
dist_man_MANS += %D%/seedbed-broker.7
