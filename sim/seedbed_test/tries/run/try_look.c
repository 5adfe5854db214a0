/* SPDX-License-Identifier: Apache-2.0 */
/* Carries out a script. Its actions record, and judge nothing. */
#include "sim/seedbed_test/tries/run/try_look.h"

#include "sim/linux/containers/world_visit.h"
#include "sim/seedbed_test/tries/run/try_act.h"
#include "sim/seedbed_test/tries/judge/try_state.h"

/* How many later requests of the tests are watched: a few, some, and as many
 * while the caller has not reached the service again. */
#define LATER_FEW  2u
#define LATER_SOME 5u
#define LATER_AWAY 20u
#define PROBES_MAX 3u /* on each side of the request */

static void
retry(Look *self)
{
    if (self->watch.struck != NULL && self->watch.asked != NULL &&
        is_answered(self)) {
        Answer answer = exchange_log_answer(self->watch.asked);

        if (self->watch.look->regrets ? answer.trouble
                                      : answer_admits(&answer, NULL)) {
            try_act_resend(self);
        }
    }
}

static void
release(Look *self)
{
    World *world = self->watch.world;
    size_t place = place_of(self);
    unsigned first = self->watch.all->len;

    world_visit_shift(world);
    wait_for(self, MOMENT + MOMENT / 7);
    if (place < self->baseline->n_later) {
        try_hold_tests(&self->watch, self->watch.look->gate.tap != 0
                                         ? TAP_HOLD_ANSWER
                                         : TAP_RELEASE);
        self->watch.asked =
            try_act_await(self, first, self->baseline->later[place]->name);
        try_hold_tests(&self->watch, TAP_HOLD_ANSWER);
    }
    self->watch.seen->resendable = can_resend(self);
}

/* Returns a GET with the URL and the headers of @request. */
static Slice
as_get(Arena *arena, Slice request)
{
    char *head =
        try_record_text(arena, "%.*s", (int)request.size, request.data);
    g_autoptr(GRegex) other =
        g_regex_new("^\\S+|(?s)\r?\n\r?\n.*|\r?\n(content-|transfer-enc|expect|"
                    "if-)[^\r\n]*",
                    G_REGEX_RAW | G_REGEX_CASELESS, 0, NULL);
    g_autofree char *rest =
        g_regex_replace_literal(other, head, -1, 0, "", 0, NULL);

    return slice_text(try_record_text(arena, "GET%s\r\n\r\n", rest));
}

static void
probe(Look *self)
{
    TryWatch *watch = &self->watch;
    size_t place = place_of(self);

    if (self->watch.asked == NULL || !watch->seen->resendable) {
        return;
    }
    TRY_RECORD_ADD(
        watch->arena, watch->seen, probes,
        try_act_send(self, as_get(watch->arena, self->watch.asked->request)));
    for (int step = 1; step >= -1; step -= 2) {
        for (size_t i = place + (size_t)step, count = 0;
             i < self->baseline->n_later && count < PROBES_MAX;
             i += (size_t)step) {
            const TryAsked *one = self->baseline->later[i];

            if (one->request.len > 0 &&
                strcmp(one->service,
                       name_of(self, self->watch.asked->service)) == 0) {
                TRY_RECORD_ADD(watch->arena, watch->seen, probes,
                               try_act_send(self, slice_of(one->request.data,
                                                           one->request.len)));
                count++;
            }
        }
    }
}

/* Returns true if the caller has reached the service since the fault, with the
 * @same request or with any. */
static bool
is_back(const Look *self, bool same)
{
    const Exchange *struck = self->watch.struck, *one;

    for (unsigned i = struck != NULL ? struck->number : UINT_MAX;
         (one = exchange_at(self, i)) != NULL; i++) {
        if (has_worked(one) && (!same || one->hash == struck->hash) &&
            name_of(self, one->caller) == name_of(self, struck->caller) &&
            name_of(self, one->service) == name_of(self, struck->service)) {
            return true;
        }
    }
    return struck == NULL;
}

static bool
has_seen_enough(void *user)
{
    Look *self = user;
    unsigned all = self->watch.look->ahead ?: EXCHANGES_MAX;

    if (self->handled && is_back(self, false)) {
        return true;
    }
    for (const Exchange *one; (one = exchange_at(self, self->at)); self->at++) {
        if (!is_test(self, one) &&
            !(self->action == TRY_NEXT_FEW && !one->resent &&
              try_requests_is_test(one))) {
            continue;
        }
        if (one->end == EXCHANGE_WAITS) {
            break;
        }
        if (++self->count >= (self->action == TRY_NEXT_FEW   ? LATER_FEW
                              : self->handled                ? LATER_AWAY
                              : self->action == TRY_NEXT_ALL ? all
                              : is_back(self, false)         ? LATER_SOME
                                                             : LATER_AWAY)) {
            return true;
        }
    }
    return self->watch.seen->tests_passed || self->watch.seen->tests_failed;
}

/* If the fault was reported, or a request that never arrived was repeated,
 * later answers can only show whether the caller is back. */
static void
go_on(Look *self)
{
    const Exchange *struck = self->watch.struck;
    unsigned first = self->at = self->watch.all->len;

    self->handled =
        struck != NULL &&
        ((self->watch.asked != NULL && !has_worked(self->watch.asked)) ||
         (self->action != TRY_NEXT_ALL && struck->fault_before &&
          is_back(self, true)));
    if (self->watch.seen->moved) {
        return;
    }
    try_hold_tests(&self->watch, TAP_RELEASE);
    try_watch_until(&self->watch,
                    self->watch.now +
                        2 * (self->action == TRY_NEXT_FEW ? MOMENT
                             : self->action == TRY_NEXT_ALL && !self->handled
                                 ? MINUTES
                                 : try_act_recovery(self)),
                    has_seen_enough, self);
    try_act_list(self, first);
}

/* A table is restless if it changes twice while the system is left alone. */
static void
idle(Look *self)
{
    TryState *states[3];

    for (unsigned i = 0; i < G_N_ELEMENTS(states); i++) {
        wait_for(self, i == 0 ? EXCHANGE_LOG_IDLE
                              : MAX(try_act_recovery(self), MINUTES / 2));
        states[i] = try_hold_read(&self->watch);
    }
    for (size_t i = 0; i < states[2]->n_tables; i++) {
        const char *name = states[2]->tables[i]->name;

        if (try_state_differs(states[0], states[1], name) &&
            try_state_differs(states[1], states[2], name)) {
            TRY_RECORD_ADD(self->watch.arena, self->watch.seen, restless, name);
        }
    }
    self->watch.seen->state = states[0];
}

/* Notes the answers for which the tests waited at the cut, at the time
 * @began. */
static void
note_answers(Look *self, SimTime began)
{
    TryObservation *seen = self->watch.seen;
    const Exchange *one;

    for (unsigned i = 0; self->watch.asked && (one = exchange_at(self, i));
         i++) {
        seen->others_failed |= is_test(self, one) && one->ended >= began &&
                               one->end != EXCHANGE_WAITS &&
                               try_requests_has_failed(one);
    }
    seen->answer = self->watch.asked
                       ? try_watch_asked(&self->watch, self->watch.asked)
                       : NULL;
}

/* Of requests that overlap, any that is open during the fault may meet it. */
static void
note_overlapping(Look *self)
{
    const Exchange *struck = self->watch.struck;

    for (unsigned i = 0; struck != NULL && i < self->watch.all->len; i++) {
        const Exchange *one = exchange_at(self, i);

        self->watch.seen->others_failed |=
            one->from.tap != 0 && one->end == EXCHANGE_ANSWERED &&
            one->ended >= struck->began &&
            one->began <= struck->began + self->watch.look->duration &&
            try_requests_has_failed(one);
    }
}

static void
act(Look *self, SimTime began)
{
    switch (self->action) {
    case TRY_MOMENT:
        wait_for(self, MOMENT);
        break;
    case TRY_RECOVER:
        wait_for(self, try_act_recovery(self));
        break;
    case TRY_MINUTES:
        wait_for(self, MAX(MINUTES, try_act_recovery(self)));
        break;
    case TRY_HOUR:
        try_act_skip_hour(self);
        break;
    case TRY_READ:
        note_answers(self, began);
        self->watch.seen->state = try_hold_read(&self->watch);
        if (self->rereads && self->watch.seen->resendable) {
            TRY_RECORD_ADD(self->watch.arena, self->watch.seen, probes,
                           try_act_send(self, self->partner));
        }
        break;
    case TRY_TELL:
        try_watch_tell(&self->watch,
                       try_look_does(self->watch.look, TRY_FOLLOW) ||
                               try_look_does(self->watch.look, TRY_READ)
                           ? EXCHANGES_MAX
                           : LATER_AWAY);
        break;
    case TRY_RELEASE:
        release(self);
        break;
    case TRY_RESEND:
        try_act_resend(self);
        break;
    case TRY_RETRY:
        retry(self);
        break;
    case TRY_REPEAT:
        try_act_repeat(self);
        break;
    case TRY_FOLLOW:
        try_act_follow(self);
        break;
    case TRY_PROBE:
        probe(self);
        break;
    case TRY_NEXT_FEW:
    case TRY_NEXT_SOME:
    case TRY_NEXT_ALL:
        go_on(self);
        break;
    case TRY_OVERTAKE:
        try_act_overtake(self, began);
        break;
    case TRY_REREAD:
        try_act_reread(self);
        break;
    case TRY_LIST:
        note_overlapping(self);
        try_act_list(self, self->watch.look->from);
        break;
    case TRY_IDLE:
        idle(self);
        break;
    case TRY_KNOCK: /* in try_overlap_await() */
    case TRY_STOP:
        break;
    }
}

TryObservation *
try_look_at(Arena *arena, World *world, const Scenario *scenario,
            const TryLook *look, const TryObservation *baseline,
            const char *known, const KnownFailures *accepted)
{
    Look self = {try_watch_begin(arena, world, scenario, look), baseline,
                 .calm_at = look->until};
    SimTime began = self.watch.now;

    self.watch.known = known;
    self.watch.accepted = accepted;
    if (look->partner != 0) {
        const TryAsked *partner = baseline->partners[look->partner - 1];

        self.partner = slice_of(partner->write.data, partner->write.len);
        self.rereads = !partner->writes;
    }
    if (look->script.cut == TRY_CUT_FAULT ||
        look->script.cut == TRY_CUT_ANSWER ||
        (look->script.cut == TRY_CUT_AFTER && look->gate.tap != 0)) {
        try_act_answer(&self);
    } else if (look->script.cut == TRY_CUT_BEFORE ||
               look->script.cut == TRY_CUT_AFTER) {
        try_hold_tests(&self.watch, TAP_HOLD_REQUEST);
    } else if (look->script.cut == TRY_CUT_BASELINE) {
        self.watch.seen->notes = (char **)world_visit_remarks(world)->pdata;
        self.watch.seen->n_notes = world_visit_remarks(world)->len;
    }
    for (size_t i = 0;
         i < sizeof look->script.actions && !self.over &&
         (self.watch.held != TAP_RELEASE || !self.watch.seen->moved);
         i++) {
        self.action = look->script.actions[i];
        act(&self, began);
    }
    self.watch.seen->back = is_back(&self, false);
    return try_watch_end(&self.watch);
}
