/* SPDX-License-Identifier: Apache-2.0 */
/* GET /metrics and GET /health. A connection has one request. */
#ifndef SEEDBED_BROKER_HTTP_H
#define SEEDBED_BROKER_HTTP_H

#include "nodes/broker/broker.h"

/* Takes more @bytes of a request. Returns true if it has sent the answer. */
bool broker_http(BrokerClient *client, Slice bytes);

#endif
