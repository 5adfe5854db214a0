/* SPDX-License-Identifier: Apache-2.0 */
/* A lock may be inside the application, so only time shows that the second twin
 * is blocked. A longer hold would be a fault, and run into time-outs. */
#include "sim/seedbed_test/tries/run/try_overlap.h"

#include "sim/linux/containers/world_sender.h"
#include "sim/linux/containers/world_visit.h"
#include "sim/seedbed_test/tries/run/try_hold.h"

/* For a twin that lags. Many leases and time-outs are 5 s. */
#define LONG_HOLD (4700 * SIM_MS)

typedef struct Overlap {
    TryWatch *watch;
    unsigned next; /* exchange */
    const Exchange *second;
    bool level;
} Overlap;

static bool
has_ended(void *user)
{
    Overlap *self = user;
    const TryWatch *watch = self->watch;
    const Exchange *held = watch->struck;

    for (; self->next < watch->all->len; self->next++) {
        const Exchange *one = watch->all->pdata[self->next];

        self->second = self->second == NULL && one->resent ? one : self->second;
        self->level |= self->second != NULL && one->service == held->service &&
                       strcmp(one->name, held->name) == 0;
    }
    return self->second != NULL && self->second->end != EXCHANGE_WAITS;
}

static bool
may_go_on(void *user)
{
    Overlap *self = user;

    return has_ended(self) ||
           (self->level && self->watch->look->heals == TRY_HEALS_LEVEL);
}

/* Returns true if the second twin has sent a statement that the first has sent,
 * too. Other statements may be those of a job, except for a hook's partner. */
static bool
has_followed(const Overlap *self)
{
    const TryWatch *watch = self->watch;
    const Exchange *const *all = (const void *)watch->all->pdata;

    for (unsigned i = self->second->number + 1; i < watch->all->len; i++) {
        for (unsigned k = watch->asked->number; k <= watch->struck->number;
             k++) {
            if (all[k]->parent != NULL &&
                all[k]->caller == watch->struck->caller &&
                all[k]->service == all[i]->service &&
                (strcmp(all[k]->name, all[i]->name) == 0 ||
                 (watch->look->partner != 0 &&
                  watch->asked->from.thread != 0))) {
                return true;
            }
        }
    }
    return false;
}

/* Returns true if the server answers another request, or reads the twin. */
static bool
knock(Overlap *self, const char *method)
{
    TryWatch *watch = self->watch;
    Overlap third = {watch, .next = watch->all->len};

    if (watch->asked->from.tap != 0) {
        return self->second->server != 0;
    }
    world_sender_send(
        watch->world, watch->asked,
        slice_text(try_record_text(
            watch->arena, "%s /seedbed HTTP/1.1\r\nHost: %s\r\n\r\n", method,
            scenario_host_name(watch->scenario, watch->asked->service))));
    try_watch_until(watch, watch->now + SIM_S / 5, has_ended, &third);
    return has_ended(&third) && watch->asked->end == EXCHANGE_WAITS;
}

/* Returns true if the tests have shaped the race. A hook's second thread may
 * lack their mock login, or wait for a lock of their own connection. */
static bool
is_void(const Overlap *self)
{
    const Exchange *first = self->watch->asked, *second = self->second;

    return first->overlapped ||
           (first->from.thread != 0 &&
            (second->end != EXCHANGE_ANSWERED ||
             (word_list_has(second->answer, "302 303 403 404 500") &&
              !has_followed(self))));
}

void
try_overlap_await(TryWatch *watch, SimTime until)
{
    TryObservation *seen = watch->seen;
    Overlap self = {.watch = watch};
    SimTime began = watch->now, most = TRY_HOLD_FAULT_MAX;

    if (watch->struck == NULL || watch->asked == NULL) {
        return;
    }
    g_assert(watch->struck->fault == FAULT_REQUEST_TWIN);
    self.next = watch->struck->number + 1;
    /* A supposed fix may sleep, and longer in the second twin. */
    most += (began - watch->asked->began) * (watch->look->retests ? 20 : 1);
    most = watch->look->lags || watch->struck == watch->asked
               ? LONG_HOLD
               : MIN(most, watch->look->duration - SIM_S);
    try_watch_until(watch, began + most, may_go_on, &self);
    seen->overlapped =
        self.second != NULL &&
        (self.second->end == EXCHANGE_ANSWERED || has_followed(&self) ||
         (try_look_does(watch->look, TRY_KNOCK) &&
          (knock(&self, "OPTIONS") || knock(&self, "GET"))));
    seen->passed =
        has_ended(&self) && watch->asked->end == EXCHANGE_WAITS &&
        (watch->asked->from.tap == 0 || watch->asked->answering == SIM_NEVER);
    /* The caller has timed out, which is another fault. */
    seen->moved |= watch->look->lags && (watch->struck->end != EXCHANGE_WAITS ||
                                         watch->asked->end != EXCHANGE_WAITS);
    seen->lasted_ns = watch->now - began + 1;
    world_visit_heal(watch->world);
    if (self.second != NULL) {
        try_watch_until(watch, until, has_ended, &self);
        seen->retry = try_watch_asked(watch, self.second);
        seen->moved |= !watch->crashed && is_void(&self);
    }
}
