/* SPDX-License-Identifier: Apache-2.0 */
/* GET /metrics and GET /health. A connection has one request. */
#ifndef SEEDBED_BROKER_HTTP_H
#define SEEDBED_BROKER_HTTP_H

#include "nodes/broker/broker.h"
#include "nodes/web/web_request.h"

/* Takes the next @bytes of a request. When it is complete, @client gets its
 * answer and is closed, in this step or a later one. */
void broker_http(BrokerClient *client, Slice bytes);
/* Answers with one @line, and closes @client. */
void broker_http_answer(BrokerClient *client, unsigned status,
                        const char *line);
/* Writes the next piece of the metrics, if a client waits for them. */
void broker_http_work(Broker *broker);

#endif
