/* SPDX-License-Identifier: Apache-2.0 */
/* Answers the requests that only read the board. */
#ifndef SEEDBED_LISTING_H
#define SEEDBED_LISTING_H

#include "nodes/scheduler/board.h"
#include "nodes/service/service.h"

/* Answers TASK_LIST or TASK_GET at the time of @command. If the request names a
 * node, Listing.more is also set while that node ends a cancelled process. */
void listing_answer(const Board *board, const TaskRequest *request,
                    const ServiceCommand *command, ServiceReply *reply);
/* Returns the card of task @id. If there is none, returns NULL and makes
 * @reply a refusal. */
Card *listing_find(const Board *board, uint64_t id, ServiceReply *reply);
/* Returns why no member could run @task even if all were idle, or NULL. */
const char *listing_obstacle(const TaskHead *head, const Task *task);

#endif
