/* SPDX-License-Identifier: Apache-2.0 */
/* The sessions of a cluster as nodes/service/service_sessions.h describes them.
 */
#ifndef SEEDBED_DUTY_SESSIONS_H
#define SEEDBED_DUTY_SESSIONS_H

#include "sim/protocols/raft/duties/duty_step.h"

/* Returns a list without sessions. The caller releases it. */
GPtrArray *duty_sessions_new(void);
/* Carries out a command with `once` on the @state of @service, unless its
 * session has an answer or has ended. @reply->index is that of the command. */
void duty_sessions_apply(GPtrArray *sessions, const Service *service,
                         void *state, const ServiceCommand *command,
                         ServiceReply *reply);
/* The time of commands is set back by @step. */
void duty_sessions_rewind(GPtrArray *sessions, SimTime step);

#endif
