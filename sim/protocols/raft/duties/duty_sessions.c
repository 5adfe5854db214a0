/* SPDX-License-Identifier: Apache-2.0 */
/* The first session of the list is the one that was unused for the longest. */
#include "sim/protocols/raft/duties/duty_sessions.h"

#include "nodes/service/service_sessions.h"

typedef struct Session {
    uint64_t id, acknowledged;
    SimTime used_at, lifetime;
    GArray *answers; /* ServiceReply, whose id is the serial number */
} Session;

static void
answer_clear(gpointer answer)
{
    slice_drop(&((ServiceReply *)answer)->value);
}

static void
open_session(GPtrArray *sessions, const ServiceCommand *command, uint64_t id)
{
    Session session = {.id = id,
                       .used_at = command->time,
                       .lifetime = command->lifetime,
                       .answers = DUTY_ARRAY(ServiceReply)};

    g_array_set_clear_func(session.answers, answer_clear);
    while (sessions->len >= MAX(command->sessions_max, 1)) {
        g_ptr_array_remove_index(sessions, 0);
    }
    g_ptr_array_add(sessions, g_memdup2(&session, sizeof(session)));
}

/* Returns the session of @command and counts it as used, or returns NULL. */
static Session *
use(GPtrArray *sessions, const ServiceCommand *command)
{
    for (guint i = sessions->len; i > 0; i--) {
        Session *session = sessions->pdata[i - 1];

        if (command->time > session->used_at + session->lifetime) {
            g_ptr_array_remove_index(sessions, i - 1);
        } else if (session->id == command->session) {
            session->used_at = command->time;
            g_ptr_array_add(sessions, g_ptr_array_steal_index(sessions, i - 1));
            return session;
        }
    }
    return NULL;
}

/* Forgets the answers up to @serial, and more if they take too much room. */
static void
forget(Session *session, uint64_t serial)
{
    size_t size;

    do {
        session->acknowledged = MAX(session->acknowledged, serial);
        serial = UINT64_MAX;
        size = 0;
        for (guint i = session->answers->len; i > 0; i--) {
            const ServiceReply *answer =
                &g_array_index(session->answers, ServiceReply, i - 1);

            if (answer->id <= session->acknowledged) {
                g_array_remove_index_fast(session->answers, i - 1);
            } else {
                serial = MIN(serial, answer->id);
                size += SERVICE_SESSIONS_ANSWER_HEAD + answer->value.size;
            }
        }
    } while (size > SERVICE_SESSIONS_ANSWERS);
}

void
duty_sessions_apply(GPtrArray *sessions, const Service *service, void *state,
                    const ServiceCommand *command, ServiceReply *reply)
{
    Session *session = use(sessions, command);
    ServiceReply kept;

    if (command->session == 0) {
        open_session(sessions, command, reply->index);
        return;
    }
    if (session != NULL) {
        forget(session, command->acknowledged);
    }
    if (session == NULL || command->serial <= session->acknowledged) {
        reply->status = SERVICE_EXPIRED;
        return;
    }
    DUTY_EACH (const ServiceReply, answer, session->answers) {
        if (answer->id == command->serial) {
            *reply = *answer;
            reply->value = slice_keep(answer->value);
            return;
        }
    }
    service->apply(state, command, reply);
    kept = *reply;
    kept.id = command->serial;
    kept.value = slice_keep(reply->value);
    kept.event = NULL;
    g_array_append_val(session->answers, kept);
    forget(session, 0);
}

void
duty_sessions_rewind(GPtrArray *sessions, SimTime step)
{
    for (guint i = 0; i < sessions->len; i++) {
        Session *session = sessions->pdata[i];

        session->used_at -= MIN(session->used_at, step);
    }
}

static void
session_free(gpointer session)
{
    g_array_unref(((Session *)session)->answers);
    g_free(session);
}

GPtrArray *
duty_sessions_new(void)
{
    return g_ptr_array_new_with_free_func(session_free);
}
