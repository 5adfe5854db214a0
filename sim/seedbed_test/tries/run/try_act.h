/* SPDX-License-Identifier: Apache-2.0 */
/* The inside of a look, for try_look.c and the files of its actions. */
#ifndef SEEDBED_TRY_ACT_H
#define SEEDBED_TRY_ACT_H

#include "sim/seedbed_test/tries/run/try_hold.h"

#define MOMENT        SIM_S
#define ANSWER_TIME   (120 * SIM_S)
#define MINUTES       (130 * SIM_S)
#define EXCHANGES_MAX 1000u

typedef struct Look {
    TryWatch watch;
    const TryObservation *baseline;
    Slice partner; /* the bytes of TryLook.partner, if any */
    bool rereads;  /* the partner fills a cache, and follows each TRY_READ */
    TryAction action;
    SimTime calm_at;     /* waiting counts from then */
    unsigned at, count;  /* the next exchange; those of the tests before it */
    const char *awaited; /* the name of a request; NULL: one that is resent */
    bool handled;
    bool over; /* further actions are needless */
} Look;

SimTime try_act_recovery(const Look *self);
void try_act_skip_hour(Look *self);
/* Waits for the answer to TryLook.asked, and heals the fault. */
void try_act_answer(Look *self);
/* Returns the next request with @name once it has ended, or NULL. */
const Exchange *try_act_await(Look *self, unsigned first, const char *name);
TryAsked *try_act_send(Look *self, Slice bytes);
void try_act_resend(Look *self);
/* Notes the tests' answers from exchange @first on, and who calls whom. */
void try_act_list(Look *self, unsigned first);

/* The actions of try_act_late.c and try_act_restarts.c; see TryAction. */
void try_act_overtake(Look *self, SimTime began);
void try_act_reread(Look *self);
void try_act_follow(Look *self);
void try_act_repeat(Look *self);

static inline const Exchange *
exchange_at(const Look *self, unsigned index)
{
    return index < self->watch.all->len ? self->watch.all->pdata[index] : NULL;
}

static inline const char *
name_of(const Look *self, NodeId id)
{
    return scenario_host_name(self->watch.scenario, id);
}

/* At a gate, the statements of fixtures and assertions do not count. */
static inline bool
is_test(const Look *self, const Exchange *exchange)
{
    return !exchange->resent && try_requests_is_test(exchange) &&
           (self->watch.look->gate.host == 0 ||
            g_str_has_prefix(exchange->protocol, "http"));
}

static inline bool
has_worked(const Exchange *exchange)
{
    return !try_requests_has_failed(exchange) && !try_requests_is_cut(exchange);
}

static inline void
wait_for(Look *self, SimTime time)
{
    try_hold_wait(&self->watch, MAX(self->watch.now, self->calm_at) + time);
}

static inline bool
is_answered(void *user)
{
    const Look *self = user;

    return self->watch.asked == NULL ||
           self->watch.asked->end != EXCHANGE_WAITS;
}

static inline bool
can_resend(const Look *self)
{
    const Exchange *asked = self->watch.asked;

    return asked != NULL && asked->request.size > 0 &&
           (asked->from.tap == 0 ||
            (asked->from.tap == self->watch.look->gate.tap &&
             (asked->from.flags & TAP_TWO_WAYS) != 0));
}

/* Returns the index of TryLook.from among the requests of the baseline. */
static inline size_t
place_of(const Look *self)
{
    size_t place = 0;

    g_assert(self->baseline != NULL);
    while (place < self->baseline->n_later &&
           self->baseline->later[place]->number != self->watch.look->from) {
        place++;
    }
    return place;
}

#endif
