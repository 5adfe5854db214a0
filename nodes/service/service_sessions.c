/* SPDX-License-Identifier: Apache-2.0 */
/* In pictures, a session has six words, followed by its answers. An answer has
 * four words and its value. */
#include "nodes/service/service_sessions.h"

#include "nodes/bugs.h"
#include "nodes/hash.h"
#include "nodes/probes.h"
#include "nodes/service/service_words.h"
#include "nodes/sometimes.h"

#define ABSENT     256u /* added to the status of an answer without a value */
#define OWNER_MASK 0xffffffu

#define SESSIONS_SHOWN 64u

typedef struct Answer {
    uint64_t serial;
    uint64_t index; /* where the request took effect */
    uint64_t said;  /* a ServiceStatus, and ABSENT */
    Slice value;    /* kept */
} Answer;

typedef struct Session {
    uint64_t id;
    uint64_t used;         /* index of its last command */
    SimTime time;          /* of its last command */
    SimTime lifetime;      /* it ends if it is unused for longer */
    uint64_t acknowledged; /* no answer is kept up to this serial number */
    GArray *answers;       /* Answer, by serial number */
    size_t size;           /* bytes of its answers in a picture */
} Session;

struct ServiceSessions {
    GArray *all; /* Session, by id */
};

static void open_session(ServiceSessions *sessions, uint64_t index,
                         const ServiceCommand *command);
static void add_session(ServiceSessions *sessions, Session session);
static void end_oldest(ServiceSessions *sessions);
static bool is_over(const Session *session, SimTime now);
static Session *find(const ServiceSessions *sessions, uint64_t id);
static Answer *find_answer(const Session *session, uint64_t serial);
static void add_answer(Session *session, Answer answer);
static void forget(Session *session, uint64_t serial);
static bool restore_answer(Session *session, Slice *bytes);
static void session_clear(gpointer session);
static void answer_clear(gpointer answer);

bool
service_sessions_admit(ServiceSessions *sessions, uint64_t index,
                       const ServiceCommand *command, ServiceReply *reply)
{
    Session *session = find(sessions, command->session);
    const Answer *answer;

    if (command->session == 0) {
        open_session(sessions, index, command);
        return false;
    }
    if (session == NULL || is_over(session, command->time)) {
        reply->status = SERVICE_EXPIRED;
        return BUG(SESSION_EXPIRED_APPLIED);
    }
    session->used = index;
    session->time = command->time;
    forget(session, command->acknowledged);
    if (command->serial <= session->acknowledged) {
        reply->status = SERVICE_EXPIRED;
        return false;
    }
    answer = find_answer(session, command->serial);
    if (answer == NULL || BUG(SESSION_APPLIED_AGAIN)) {
        return true;
    }
    reply->status = (ServiceStatus)(answer->said & ~(uint64_t)ABSENT);
    reply->absent = (answer->said & ABSENT) != 0;
    reply->index = answer->index;
    reply->value = slice_keep(answer->value);
    return false;
}

void
service_sessions_answer(ServiceSessions *sessions, uint64_t index,
                        const ServiceCommand *command, ServiceReply *reply,
                        Effects *fx)
{
    Session *session = find(sessions, command->session);
    uint64_t said = reply->status | (reply->absent ? ABSENT : 0);
    uint64_t values[] = {index, command->session, command->serial, 0, 0};

    if (reply->status != SERVICE_EXPIRED) {
        reply->index = reply->index != 0 ? reply->index : index;
        values[3] = reply->index;
        values[4] = hash_bytes(reply->value.data, reply->value.size, said);
    }
    effects_probe(fx, PROBE_SESSION_ANSWER, values, 5, slice_of(NULL, 0));
    if (reply->status == SERVICE_EXPIRED) {
        SOMETIMES(fx, SESSION_REFUSED);
    } else if (reply->index != index) {
        SOMETIMES(fx, SESSION_REPEATED);
    }
    if (session != NULL && reply->index == index) {
        Slice value = reply->value;

        value.owner = NULL; /* a copy: a reference could keep much more */
        add_answer(session, (Answer){.serial = command->serial,
                                     .index = index,
                                     .said = said,
                                     .value = slice_keep(value)});
    }
}

static void
open_session(ServiceSessions *sessions, uint64_t index,
             const ServiceCommand *command)
{
    Session opened = {.id = index,
                      .used = index,
                      .time = command->time,
                      .lifetime = command->lifetime};

    for (guint i = sessions->all->len; i > 0; i--) {
        if (is_over(&g_array_index(sessions->all, Session, i - 1),
                    command->time)) {
            g_array_remove_index(sessions->all, i - 1);
        }
    }
    while (sessions->all->len > 0 &&
           sessions->all->len >= command->sessions_max) {
        end_oldest(sessions);
    }
    add_session(sessions, opened);
    g_assert(sessions->all->len <= MAX(command->sessions_max, 1));
}

static void
add_session(ServiceSessions *sessions, Session session)
{
    session.answers = g_array_new(FALSE, FALSE, sizeof(Answer));
    g_array_set_clear_func(session.answers, answer_clear);
    g_array_append_val(sessions->all, session);
}

/* Ends the session that was unused for the longest. */
static void
end_oldest(ServiceSessions *sessions)
{
    guint oldest = 0;

    for (guint i = 1; i < sessions->all->len; i++) {
        if (g_array_index(sessions->all, Session, i).used <
            g_array_index(sessions->all, Session, oldest).used) {
            oldest = i;
        }
    }
    g_array_remove_index(sessions->all, oldest);
}

static bool
is_over(const Session *session, SimTime now)
{
    return now > session->time && now - session->time > session->lifetime;
}

static gint
compare_ids(gconstpointer one, gconstpointer other)
{
    uint64_t a = ((const Session *)one)->id, b = ((const Session *)other)->id;

    return a < b ? -1 : a > b;
}

/* Returns the session, or NULL. */
static Session *
find(const ServiceSessions *sessions, uint64_t id)
{
    const Session wanted = {.id = id};
    guint place;

    return g_array_binary_search(sessions->all, &wanted, compare_ids, &place)
               ? &g_array_index(sessions->all, Session, place)
               : NULL;
}

/* Returns the answer to the request @serial, or NULL. Most requests come in
 * order, so the last answers are looked at first. */
static Answer *
find_answer(const Session *session, uint64_t serial)
{
    for (guint i = session->answers->len; i > 0; i--) {
        Answer *answer = &g_array_index(session->answers, Answer, i - 1);

        if (answer->serial <= serial) {
            return answer->serial == serial ? answer : NULL;
        }
    }
    return NULL;
}

static void
add_answer(Session *session, Answer answer)
{
    GArray *answers = session->answers;
    guint place = answers->len;

    while (place > 0 &&
           g_array_index(answers, Answer, place - 1).serial > answer.serial) {
        place--;
    }
    g_array_insert_val(answers, place, answer);
    g_assert(g_array_index(answers, Answer, 0).serial <= answer.serial);
    session->size += SERVICE_SESSIONS_ANSWER_HEAD + answer.value.size;
    while (session->size > SERVICE_SESSIONS_ANSWERS) {
        forget(session, g_array_index(answers, Answer, 0).serial);
    }
}

/* Drops the answers up to @serial. */
static void
forget(Session *session, uint64_t serial)
{
    guint count = 0;

    while (count < session->answers->len &&
           g_array_index(session->answers, Answer, count).serial <= serial) {
        session->size -=
            SERVICE_SESSIONS_ANSWER_HEAD +
            g_array_index(session->answers, Answer, count++).value.size;
    }
    if (count > 0) {
        g_array_remove_range(session->answers, 0, count);
    }
    session->acknowledged = MAX(session->acknowledged, serial);
}

SimTime
service_sessions_mark(SimTime lifetime, uint64_t owner)
{
    return owner != 0 ? (lifetime | OWNER_MASK) + 1 + (owner & OWNER_MASK)
                      : lifetime;
}

bool
service_sessions_is_foreign(const ServiceSessions *sessions, uint64_t id,
                            uint64_t owner)
{
    const Session *session = find(sessions, id);

    return session != NULL && ((session->lifetime ^ owner) & OWNER_MASK) != 0;
}

void
service_sessions_rewind(ServiceSessions *sessions, SimTime step)
{
    for (guint i = 0; i < sessions->all->len; i++) {
        Session *session = &g_array_index(sessions->all, Session, i);

        session->time -= MIN(session->time, step);
    }
}

bool
service_sessions_none(const ServiceSessions *sessions)
{
    return sessions->all->len == 0;
}

void
service_sessions_save(const ServiceSessions *sessions, GByteArray *out)
{
    for (guint i = 0; i < sessions->all->len; i++) {
        const Session *session = &g_array_index(sessions->all, Session, i);

        service_words_put(out, session->id);
        service_words_put(out, session->used);
        service_words_put(out, session->time);
        service_words_put(out, session->lifetime);
        service_words_put(out, session->acknowledged);
        service_words_put(out, session->answers->len);
        for (guint j = 0; j < session->answers->len; j++) {
            const Answer *answer = &g_array_index(session->answers, Answer, j);

            service_words_put(out, answer->serial);
            service_words_put(out, answer->index);
            service_words_put(out, answer->said);
            service_words_put(out, answer->value.size);
            g_byte_array_append(out, answer->value.data,
                                (guint)answer->value.size);
        }
    }
}

bool
service_sessions_restore(ServiceSessions *sessions, Slice bytes)
{
    g_array_set_size(sessions->all, 0);
    while (bytes.size > 0) {
        Session session = {0};
        uint64_t count;

        if (!service_words_take(&bytes, &session.id) ||
            !service_words_take(&bytes, &session.used) ||
            !service_words_take(&bytes, &session.time) ||
            !service_words_take(&bytes, &session.lifetime) ||
            !service_words_take(&bytes, &session.acknowledged) ||
            !service_words_take(&bytes, &count)) {
            return false;
        }
        add_session(sessions, session);
        for (uint64_t i = 0; i < count; i++) {
            if (!restore_answer(&g_array_index(sessions->all, Session,
                                               sessions->all->len - 1),
                                &bytes)) {
                return false;
            }
        }
    }
    return true;
}

static bool
restore_answer(Session *session, Slice *bytes)
{
    Answer answer;
    uint64_t size;

    if (!service_words_take(bytes, &answer.serial) ||
        !service_words_take(bytes, &answer.index) ||
        !service_words_take(bytes, &answer.said) ||
        !service_words_take(bytes, &size) || size > bytes->size) {
        return false;
    }
    answer.value = slice_keep(slice_of(bytes->data, (size_t)size)); /* a copy */
    *bytes = slice_sub(*bytes, (size_t)size, SIZE_MAX);
    add_answer(session, answer);
    return true;
}

ServiceSessions *
service_sessions_new(void)
{
    ServiceSessions *sessions = g_new0(ServiceSessions, 1);

    sessions->all = g_array_new(FALSE, FALSE, sizeof(Session));
    g_array_set_clear_func(sessions->all, session_clear);
    return sessions;
}

void
service_sessions_free(ServiceSessions *sessions)
{
    g_array_unref(sessions->all);
    g_free(sessions);
}

static void
session_clear(gpointer session)
{
    g_array_unref(((Session *)session)->answers);
}

static void
answer_clear(gpointer answer)
{
    slice_drop(&((Answer *)answer)->value);
}

void
service_sessions_inspect(const ServiceSessions *sessions, NodeInspector *out)
{
    const GArray *all = sessions->all;

    if (all->len > SESSIONS_SHOWN) {
        inspect_field(out, "older sessions", "%u", all->len - SESSIONS_SHOWN);
    }
    for (unsigned i = all->len - MIN(all->len, SESSIONS_SHOWN); i < all->len;
         i++) {
        const Session *session = &g_array_index(all, Session, i);
        const GArray *answers = session->answers;
        Answer last = answers->len > 0
                          ? g_array_index(answers, Answer, answers->len - 1)
                          : (Answer){0};

        inspect_row(out, "session", session->id,
                    answers->len > 0
                        ? "used at index %" G_GUINT64_FORMAT
                          ", %u answers, the last to serial %" G_GUINT64_FORMAT
                          " at index %" G_GUINT64_FORMAT
                        : "used at index %" G_GUINT64_FORMAT ", %u answers",
                    session->used, answers->len, last.serial, last.index);
    }
}
