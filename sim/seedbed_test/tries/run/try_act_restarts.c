/* SPDX-License-Identifier: Apache-2.0 */
/* The actions after a restart, and during a repeated fault. */
#include "sim/linux/containers/world_visit.h"
#include "sim/seedbed_test/tries/run/try_act.h"

#define HOURS_MAX 12u

/* Sends the request again until it works, and returns true if it does. A quick
 * error without a denial may come from a circuit breaker. That may stay open
 * for an hour, and again for each stale connection. */
static bool
insist(Look *self)
{
    TryObservation *seen = self->watch.seen;

    for (unsigned turn = 0;; turn++) {
        const Exchange *last;
        bool denied;

        try_act_resend(self);
        if (!seen->retry->trouble) {
            return true;
        }
        last = exchange_at(self, seen->retry->number);
        denied = seen->retry->refused;
        seen->waited_ns = MIN(last->ended, self->watch.now) - last->began + 1;
        for (unsigned i = last->number; i < self->watch.all->len; i++) {
            const Exchange *one = exchange_at(self, i);

            denied |= try_requests_is_denied(one) &&
                      !g_str_has_prefix(one->protocol, "http");
        }
        if (turn > (denied || seen->waited_ns > MOMENT ? 0 : HOURS_MAX)) {
            return false;
        }
        if (turn > 0) {
            try_act_skip_hour(self);
        }
        wait_for(self, turn == 0 ? try_act_recovery(self) : MOMENT);
    }
}

void
try_act_repeat(Look *self)
{
    TryWatch *watch = &self->watch;
    TryObservation *seen = watch->seen;
    SimTime began = watch->now;

    try_act_answer(self);
    if (!seen->struck || !seen->resendable || !is_answered(self)) {
        return;
    }
    for (unsigned i = 0; i < watch->look->sends; i++) {
        seen->lasted_ns = watch->now - began + MOMENT;
        if (try_act_send(self, watch->asked->request)->waits) {
            break;
        }
    }
    seen->calm_ns = watch->now + MOMENT;
    try_watch_tell(watch, EXCHANGES_MAX);
    for (unsigned i = 0; i < watch->all->len; i++) {
        seen->faults += exchange_at(self, i)->fault != FAULT_NONE;
    }
    world_visit_heal(watch->world);
    wait_for(self, MOMENT / 10);
    if (!insist(self)) {
        TryAsked *failed = seen->retry;

        world_visit_restart(watch->world, watch->struck->caller);
        wait_for(self, try_act_recovery(self));
        try_act_resend(self);
        seen->cured = seen->retry;
        seen->retry = failed;
    }
}

/* Returns true when the tests, or their next request, have ended. */
static bool
has_next(void *user)
{
    Look *self = user;
    const Exchange *one;

    while ((one = exchange_at(self, self->at)) != NULL && !is_test(self, one)) {
        self->at++;
    }
    return (one != NULL && one->end != EXCHANGE_WAITS) ||
           self->watch.seen->tests_passed || self->watch.seen->tests_failed;
}

static bool
is_new_trouble(const Look *self, const Exchange *one)
{
    bool is_new = try_requests_has_failed(one);

    for (size_t i = 0; is_new && i < self->baseline->n_later; i++) {
        is_new = !g_str_equal(self->baseline->later[i]->name, one->name) ||
                 !g_str_equal(self->baseline->later[i]->status, one->answer);
    }
    return is_new;
}

/* The plan holds the tests until TryLook.until. */
void
try_act_follow(Look *self)
{
    TryWatch *watch = &self->watch;
    TryObservation *seen = watch->seen;
    SimTime end = watch->look->until + watch->look->duration + MINUTES;
    unsigned stopped = watch->all->len, first;
    g_autoptr(GPtrArray) again = g_ptr_array_new();
    g_autofree char *faults = world_visit_faults(watch->world);
    bool works = true;

    seen->struck = faults[0] != '\0' && !watch->look->refuses;
    if (watch->look->refuses) { /* only then can a fault begin in a look */
        try_hold_tests(watch, TAP_HOLD_REQUEST);
    }
    try_watch_until(watch, watch->look->until - MOMENT, NULL, NULL);
    for (first = stopped; first < watch->all->len; first++) {
        const Exchange *one = exchange_at(self, first);

        seen->struck |= one->fault != FAULT_NONE;
        seen->cleared |= exchange_log_does(one, TRY_REQUESTS_CLEARS) ||
                         (exchange_log_does(one, "DELETE") &&
                          !strcasestr(one->content, "where"));
    }
    seen->state = try_hold_read(watch);
    if (watch->look->refuses) {
        try_watch_until(watch, watch->look->until, NULL, NULL);
        try_hold_tests(watch, TAP_RELEASE);
    }
    for (unsigned at = first; works; at++) {
        SimTime began;
        TryAsked *got;

        if (watch->look->ahead != 0 && self->count++ == watch->look->ahead) {
            try_hold_tests(watch, TAP_HOLD_ANSWER);
            break;
        }
        self->at = at;
        try_watch_until(watch, end, has_next, self);
        if ((watch->asked = exchange_at(self, at = self->at)) == NULL) {
            break;
        }
        seen->calm_ns = (began = watch->now) + MOMENT;
        seen->waited_ns += watch->asked->end == EXCHANGE_REFUSED;
        seen->resendable = can_resend(self);
        if (!seen->resendable || !is_new_trouble(self, watch->asked)) {
            continue;
        }
        try_hold_tests(watch, TAP_HOLD_ANSWER);
        /* The tests may have kept a connection that is closed by now. */
        got = watch->asked->end == EXCHANGE_BROKEN
                  ? try_act_send(self, watch->asked->request)
                  : try_watch_asked(watch, watch->asked);
        seen->retry = TRY_RECORD_NEW(watch->arena, try_asked);
        *seen->retry = *got;
        works = !got->trouble || insist(self);
        got->retry = seen->retry;
        got->number = at;
        g_ptr_array_add(again, got);
        try_hold_tests(watch, TAP_RELEASE);
        end += watch->now - began;
    }
    wait_for(self,
             works && try_look_does(watch->look, TRY_TELL) ? MINUTES : MOMENT);
    try_act_list(self, first);
    for (size_t i = 0, k = 0; i < seen->n_later && k < again->len; i++) {
        if (seen->later[i]->number == ((TryAsked *)again->pdata[k])->number) {
            seen->later[i] = again->pdata[k++];
        }
    }
    try_watch_uses(watch, first);
}
