/* SPDX-License-Identifier: Apache-2.0 */
/* The actions of `late`, during and after its hold. */
#include "sim/linux/containers/world_visit.h"
#include "sim/linux/requests/conversation.h"
#include "sim/seedbed_test/tries/run/try_act.h"

#define REREADS_MAX 8u

/* The tests stop after TryLook.sends writes, or after the hold and
 * TryLook.asked writes. */
static bool
has_overtaken(void *user)
{
    Look *self = user;
    const TryWatch *watch = &self->watch;
    const Exchange *one;

    for (; (one = exchange_at(self, self->at)); self->at++) {
        self->count += is_test(self, one) && one->role == READER_COMMITS;
        watch->seen->cleared |=
            exchange_log_does(one, one->of_tests ? "DELETE " TRY_REQUESTS_CLEARS
                                                 : TRY_REQUESTS_CLEARS);
    }
    one = exchange_at(self, watch->look->from);
    return one != NULL &&
           (!world_visit_runs(watch->world, one->caller) ||
            self->count >= (watch->now < self->calm_at ? watch->look->sends
                                                       : watch->look->asked));
}

static char *
text_of(const Look *self, const Exchange *one)
{
    return conversation_replicates(one->name)
               ? try_record_text(self->watch.arena, "the stream from %s to %s",
                                 name_of(self, one->service),
                                 name_of(self, one->caller))
               : try_record_text(self->watch.arena, "`%.100s%s%.100s` from %s",
                                 one->content, one->write ? " of " : "",
                                 one->write ? one->write->content : "",
                                 name_of(self, one->caller));
}

/* Notes the requests since @began, when @held was held. A poll that finds
 * nothing again overtakes nothing. */
static void
note_passing(Look *self, const Exchange *held, SimTime began)
{
    TryObservation *seen = self->watch.seen;
    g_autoptr(GHashTable) idle = g_hash_table_new(NULL, NULL);
    const Exchange *one, *aim = held->write ?: held;

    for (unsigned i = 0, best = 0; (one = exchange_at(self, i)); i++) {
        const Exchange *root = try_requests_root(one), *act = one->write ?: one;
        bool polls = !one->of_tests && act->idle &&
                     !g_hash_table_add(idle, GSIZE_TO_POINTER(one->hash));
        unsigned fit =
            1u + !one->of_tests +
            2u * (one->role == held->role && act->name == aim->name) +
            3u * (one->service ==
                  (held->fault_before ? held->service : held->caller)) +
            3u * (act->target == aim->target);

        if (root != NULL && root->role == READER_READS &&
            one->role <= READER_WRITES &&
            strstr(seen->read_writes, one->name) == NULL) {
            seen->read_writes = try_record_text(self->watch.arena, "%s%s\n",
                                                seen->read_writes, one->name);
        }
        /* A replica that has timed out asks for a new stream. */
        if (conversation_replicates(one->name) && one->caller == held->caller &&
            one->began > began + SIM_S && one->began < self->calm_at) {
            seen->waited_ns = seen->waited_ns ?: one->began - began;
        }
        if (one->ended < began || one->ended >= self->calm_at || polls ||
            one->role == READER_PREPARES || one->protocol[0] == '\0') {
            continue;
        }
        if (seen->n_passing < EXCHANGES_MAX && !one->of_tests) {
            TRY_RECORD_ADD(self->watch.arena, seen, passing,
                           text_of(self, one));
        }
        seen->overtaker = fit > best ? text_of(self, one) : seen->overtaker;
        best = MAX(best, fit);
        self->over &=
            one->role == READER_READS &&
            (one->of_tests || (root != NULL && root->role == READER_READS));
        if (one->began <= began && one->ended > began + TRY_JOBS_PAUSE &&
            try_requests_has_failed(one) &&
            (one == held || one->of_tests || one == held->parent)) {
            seen->waited_ns = one->ended - began + 1;
        }
    }
}

/* Returns true if a poll has found during the hold what the caller of @held had
 * found last. A poll is a read that has found nothing at some time. */
static bool
is_shared(const Look *self, const Exchange *held)
{
    g_autoptr(GHashTable) polls = g_hash_table_new(NULL, NULL);
    const Exchange *one;

    for (unsigned i = 0;
         (one = exchange_at(self, i)) && one->began < self->calm_at; i++) {
        const Exchange *claim = g_hash_table_lookup(polls, one->name);

        if (one->role != READER_READS || one->of_tests ||
            try_requests_root(one) != NULL || one->end != EXCHANGE_ANSWERED) {
            continue;
        }
        if (claim == NULL ? one->idle
                          : !one->idle && i < held->number &&
                                one->caller == held->caller) {
            g_hash_table_insert(polls, (char *)one->name, (void *)one);
        } else if (claim != NULL && !one->idle && i > held->number &&
                   one->answer_hash == claim->answer_hash) {
            return true;
        }
    }
    return false;
}

void
try_act_overtake(Look *self, SimTime began)
{
    TryWatch *watch = &self->watch;
    TryObservation *seen = watch->seen;
    const Exchange *held = watch->struck;

    if (held != NULL && held->fault_before) {
        began = held->began;
    }
    self->at = watch->look->from;
    seen->lasted_ns = watch->look->duration;
    self->calm_at = began + seen->lasted_ns - MIN(seen->lasted_ns, SIM_MS);
    try_watch_until(watch, self->calm_at, has_overtaken, self);
    try_watch_until(watch, self->calm_at + ANSWER_TIME, has_overtaken, self);
    try_hold_tests(watch, TAP_HOLD_REQUEST);
    wait_for(self, MOMENT);
    seen->calm_ns = watch->now;
    seen->writes = self->count;
    self->over =
        watch->look->script.cut == TRY_CUT_PLANNED && watch->look->asked == 0;
    try_watch_tell(watch, EXCHANGES_MAX);
    try_act_list(self, watch->look->from);
    if (held != NULL) {
        const Exchange *root = try_requests_root(held->write ?: held);

        note_passing(self, held, began);
        seen->held = text_of(self, held);
        seen->shared = root == NULL && is_shared(self, held);
        seen->declined =
            (held->write ?: held)->idle || held->status == READER_REJECTED;
        seen->unawaited = root != NULL && root->ended < self->calm_at;
    }
}

/* Each GET is sent twice. It gets `polls` if its answer changes by itself. */
void
try_act_reread(Look *self)
{
    TryWatch *watch = &self->watch;
    g_autoptr(GHashTable) sent = g_hash_table_new(NULL, NULL);
    const Exchange *first = exchange_at(self, watch->look->from);

    watch->seen->resendable = true;
    for (size_t i = place_of(self), writes = 0;
         first != NULL && i < self->baseline->n_later &&
         watch->seen->n_probes < REREADS_MAX;
         i++) {
        const TryAsked *one = self->baseline->later[i];
        Slice bytes = slice_of(one->request.data, one->request.len);
        Exchange like = {.caller = first->caller,
                         .service = one->host,
                         .link =
                             ports_stream(one->host, (uint16_t)one->port, 0)};

        writes += one->writes != 0;
        if (writes <= watch->seen->writes && bytes.size > 0 &&
            one->host != first->caller &&
            g_hash_table_add(sent, GUINT_TO_POINTER(one->hash))) {
            TryLook next = {.from = watch->all->len};
            TryWatch teller = *watch; /* adds only this GET to the story */
            TryAsked *got;

            teller.look = &next;
            watch->asked = first->service == one->host &&
                                   ports_target(first->link) == one->port
                               ? first
                               : &like;
            got = try_act_send(self, bytes);
            try_watch_tell(&teller, 1);
            got->polls = try_act_send(self, bytes)->shape != got->shape;
            TRY_RECORD_ADD(watch->arena, watch->seen, probes, got);
            watch->asked = NULL;
        }
    }
}
