/* SPDX-License-Identifier: Apache-2.0 */
/* The steps that several actions share: waiting, sending and listing. */
#include "sim/seedbed_test/tries/run/try_act.h"

#include "sim/linux/containers/world_visit.h"
#include "sim/linux/verdicts/test_faults.h"
#include "sim/scenario/scenario_command.h"
#include "sim/seedbed_test/tries/run/try_overlap.h"

#define HOUR (3600 * SIM_S)

SimTime
try_act_recovery(const Look *self)
{
    const Scenario *scenario = self->watch.scenario;
    SimTime recovery = TEST_FAULTS_RECOVERY;

    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        recovery = MAX(recovery, scenario->clients[i].command.recovery);
    }
    return 3 * recovery + self->watch.look->duration;
}

/* An hour of polls and health checks would cost more than all tries. So the
 * services sleep like a laptop, and wake up just before a full hour. */
void
try_act_skip_hour(Look *self)
{
    SimTime date =
        scenario_command_date(self->watch.scenario) + self->watch.now;

    try_hold_suspend(&self->watch, true);
    wait_for(self, 2 * HOUR - (date + MINUTES / 2) % HOUR);
    try_hold_suspend(&self->watch, false);
}

void
try_act_answer(Look *self)
{
    TryWatch *watch = &self->watch;
    const TryLook *look = watch->look;
    TryObservation *seen = watch->seen;
    SimTime began = watch->now;

    self->watch.asked = exchange_at(self, look->asked);
    if (self->watch.asked != NULL && !is_test(self, self->watch.asked)) {
        self->watch.asked = NULL; /* the run has not repeated */
    }
    if (look->gate.tap != 0 &&
        (watch->asked == NULL || watch->asked->answering != SIM_NEVER)) {
        seen->moved = true;
        return;
    }
    try_hold_tests(watch, look->large && look->gate.tap == 0 ? TAP_RELEASE
                                                             : TAP_HOLD_ANSWER);
    seen->lasted_ns = look->duration;
    if (look->heals >= TRY_HEALS_LEVEL) {
        try_overlap_await(watch, began + ANSWER_TIME);
    } else if (look->gate.timed && look->duration > TRY_HOLD_FAULT_MAX) {
        try_watch_until(watch, began + TRY_HOLD_FAULT_MAX, is_answered, self);
        seen->lasted_ns = watch->now - began + 1;
        world_visit_heal(watch->world);
    }
    try_watch_until(watch, began + ANSWER_TIME, is_answered, self);
    if (watch->held == TAP_RELEASE) {
        try_hold_tests(watch, TAP_HOLD_ANSWER);
    }
    seen->waited_ns = watch->now - began;
    if (look->heals && seen->lasted_ns == look->duration &&
        seen->waited_ns < look->duration) {
        seen->lasted_ns = seen->waited_ns + 1;
        world_visit_heal(watch->world);
    }
    seen->resendable = look->asked == look->from && can_resend(self);
    seen->calm_ns = MAX(watch->now, began + seen->lasted_ns) +
                    (look->asked == look->from ? 0 : MOMENT);
    self->calm_at = MAX(self->calm_at, began + seen->lasted_ns);
}

static bool
has_arrived(void *user)
{
    Look *self = user;

    for (const Exchange *one; (one = exchange_at(self, self->at)); self->at++) {
        if (self->awaited != NULL
                ? is_test(self, one) && strcmp(one->name, self->awaited) == 0
                : one->resent) {
            return one->end != EXCHANGE_WAITS ||
                   (one->resent && self->watch.seen->moved);
        }
    }
    return false;
}

const Exchange *
try_act_await(Look *self, unsigned first, const char *name)
{
    self->at = first;
    self->awaited = name;
    try_watch_until(&self->watch, self->watch.now + ANSWER_TIME, has_arrived,
                    self);
    return exchange_at(self, self->at);
}

TryAsked *
try_act_send(Look *self, Slice bytes)
{
    unsigned first = self->watch.all->len;
    const Exchange *sent;
    TryAsked *none = TRY_RECORD_NEW(self->watch.arena, try_asked);

    g_assert(self->watch.seen->resendable && bytes.size > 0);
    try_hold_send(&self->watch, bytes);
    sent = try_act_await(self, first, NULL);
    if (sent != NULL && sent->end != EXCHANGE_WAITS) {
        try_hold_send(&self->watch, slice_text(""));
    }
    if (sent != NULL && self->watch.seen->moved) {
        self->watch.seen->waited_ns = self->watch.now - sent->began;
    }
    none->trouble = none->waits = true;
    return sent != NULL ? try_watch_asked(&self->watch, sent) : none;
}

/* Each stale connection of a pool may fail one more request. */
void
try_act_resend(Look *self)
{
    TryObservation *seen = self->watch.seen;

    for (unsigned i = 0; self->watch.asked != NULL && seen->resendable &&
                         !seen->moved && i < self->watch.look->sends;
         i++) {
        seen->retry = try_act_send(self, self->partner.size > 0
                                             ? self->partner
                                             : self->watch.asked->request);
        if (self->watch.look->script.cut == TRY_CUT_ANSWER) {
            seen->struck = true;
            seen->calm_ns = self->watch.now + MOMENT;
        }
        if (!seen->retry->trouble || seen->retry->waits) {
            break;
        }
        wait_for(self, MOMENT / 10);
    }
}

void
try_act_list(Look *self, unsigned first)
{
    TryWatch *watch = &self->watch;
    TryObservation *seen = watch->seen;
    uint64_t last = 0; /* the hash of the previous request, if that has read */
    SimTime answered = 0;

    for (const Exchange *one; (one = exchange_at(self, first)); first++) {
        g_autofree char *call = g_strjoin(" ", name_of(self, one->caller),
                                          name_of(self, one->service), NULL);

        if (is_test(self, one) && (watch->look->script.cut != TRY_CUT_END ||
                                   seen->n_later < TRY_LOOK_LATER_MAX)) {
            TryAsked *asked = try_watch_asked(watch, one);

            if (watch->look->script.cut == TRY_CUT_BASELINE &&
                one->role == READER_READS) {
                asked->request = (ProtobufCBinaryData){
                    one->request.size, (uint8_t *)one->request.data};
            }
            asked->paused = one->began - TRY_JOBS_PAUSE > answered;
            answered = one->ended;
            seen->overlaps += one->overlapped && !one->uncommitted;
            if (last != 0 && last == one->hash) {
                seen->later[seen->n_later - 1]->polls = true;
            }
            last = asked->writes || asked->trouble ? 0 : one->hash;
            TRY_RECORD_ADD(watch->arena, seen, later, asked);
        }
        if (has_worked(one) &&
            !try_record_has(seen->calls, seen->n_calls, call)) {
            TRY_RECORD_ADD(watch->arena, seen, calls,
                           try_record_text(watch->arena, "%s", call));
        }
    }
}
