/* SPDX-License-Identifier: Apache-2.0 */
/* What the rest of the kernel needs of the network. */
#ifndef SEEDBED_NETWORK_H
#define SEEDBED_NETWORK_H

#include "sim/linux/network/interface.h"

/* The values of /proc/sys/net that sockets obey. */
typedef struct NetworkSettings {
    int backlog_max, send_buffer_max, receive_buffer_max;
    int ports[2]; /* the first and the last that the kernel chooses */
    int first_unprivileged_port;
    int binds_anywhere[2]; /* for IPv6 and for IPv4 */
} NetworkSettings;

extern NetworkSettings network_settings;

/* Handles INPUT_MESSAGE, INPUT_LINK and INPUT_LOCAL. */
void network_input(const Input *input);

#endif
