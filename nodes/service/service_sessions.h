/* SPDX-License-Identifier: Apache-2.0 */
/* Sessions of clients. They apply a request once, however often it comes (Raft
 * thesis, section 6.3). The rules for clients are under SESSIONS in service.h.
 *
 * The id of a session is the index of the command that opened it. So no two
 * sessions have the same id, and a session that has ended stays unknown. Its
 * requests are refused with SERVICE_EXPIRED.
 *
 * A session ends if the client does not use it for ServiceCommand.lifetime,
 * counted in the time of commands. If there are too many, the one that was
 * unused for the longest ends. The leader writes both limits into the command
 * that opens a session, so all nodes agree even if their settings differ. */
#ifndef SEEDBED_SERVICE_SESSIONS_H
#define SEEDBED_SERVICE_SESSIONS_H

#include <glib.h>

#include "nodes/service/service.h"

/* The most bytes that the answers of one session take. If there are more, the
 * session forgets those with the lowest serial numbers. Their requests, and all
 * with lower numbers, are refused from then on. */
#define SERVICE_SESSIONS_ANSWERS (64u * 1024)
/* The bytes of an answer besides its value. */
#define SERVICE_SESSIONS_ANSWER_HEAD 32u

typedef struct ServiceSessions ServiceSessions;

ServiceSessions *service_sessions_new(void);
void service_sessions_free(ServiceSessions *sessions);
/* Returns true if there is no session. */
bool service_sessions_none(const ServiceSessions *sessions);
/* Shows the newest sessions. */
void service_sessions_inspect(const ServiceSessions *sessions,
                              NodeInspector *out);

/* Call the next two for each command with `once`, in this order. */

/* Returns true if the service has to carry out the command, which is at @index.
 * Otherwise @reply is the answer, without its `id`. The caller releases its
 * value. A command without a session opens one. */
bool service_sessions_admit(ServiceSessions *sessions, uint64_t index,
                            const ServiceCommand *command, ServiceReply *reply);
/* Sets the `index` of @reply, which service_sessions_admit() or the service has
 * given, keeps it for the next time, and states it (PROBE_SESSION_ANSWER). */
void service_sessions_answer(ServiceSessions *sessions, uint64_t index,
                             const ServiceCommand *command, ServiceReply *reply,
                             Effects *fx);

/* A session has 24 bits of its permit_owner() as the lowest of its lifetime, so
 * replicas and snapshots of all releases keep them. Returns @lifetime with
 * those of @owner, which adds less than 34 ms. */
SimTime service_sessions_mark(SimTime lifetime, uint64_t owner);
/* Returns true if the session @id exists, and another than @owner opened it. */
bool service_sessions_is_foreign(const ServiceSessions *sessions, uint64_t id,
                                 uint64_t owner);

/* The time of commands is set back by @step. */
void service_sessions_rewind(ServiceSessions *sessions, SimTime step);

/* Appends all of it to a picture: nothing if there are no sessions. */
void service_sessions_save(const ServiceSessions *sessions, GByteArray *out);
/* Replaces it by that of a picture. Returns false if @bytes are damaged. */
bool service_sessions_restore(ServiceSessions *sessions, Slice bytes);

#endif
