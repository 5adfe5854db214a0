/* SPDX-License-Identifier: Apache-2.0 */
/* What the rest of the kernel needs of the network. */
#ifndef SEEDBED_NETWORK_H
#define SEEDBED_NETWORK_H

#include "sim/linux/kernel/network/interface.h"

/* The values of /proc/sys/net that sockets obey. */
typedef struct NetworkSettings {
    int backlog_max, send_buffer_max, receive_buffer_max;
    int ports[2]; /* the first and the last that the kernel chooses */
    int first_unprivileged_port;
    int binds_anywhere[2]; /* for IPv6 and for IPv4 */
} NetworkSettings;

extern NetworkSettings network_settings;

/* The events that /proc/net/snmp shows. Those of UDP are for IPv4 only. */
typedef struct NetworkCounters {
    uint64_t active_opens, passive_opens, failed_opens, resets;
    uint64_t segments_in, segments_out; /* with data */
    uint64_t udp_in, udp_out, udp_no_port, udp_no_room;
} NetworkCounters;

extern NetworkCounters network_counters;
/* True while a container with Docker's namespaces does not run. */
extern bool network_stopped;

/* Handles INPUT_MESSAGE, INPUT_LINK and INPUT_LOCAL. */
void network_input(const Input *input);
/* Call it with the new settings when the simulator starts the command again. */
void network_restart(void);
/* Gives a container a new network namespace, unless it uses another's. */
void network_renew(void);

#endif
