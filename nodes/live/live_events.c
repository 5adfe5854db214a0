/* SPDX-License-Identifier: Apache-2.0 */
/* Turns answers of the disk, timers and signals into inputs. */
#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "nodes/live/util/live_log.h"
#include "nodes/live/util/live_sync.h"
#include "nodes/live/live_private.h"

/* Timers fired in one go before sockets and disk are looked at again. */
#define TIMERS_AT_ONCE 64

/* ---- the disk answers ---- */

/* With an async handle of libuv, the loop spins until the waking call has
 * returned. It often wakes on the caller's core, which stops that call. */
void
live_events_wake(void *user)
{
    Live *live = user;

    eventfd_write(live->disk_fd, 1);
}

static void
halt_if_sync_failed(Live *live)
{
    bool of_folder;
    int error = live_sync_failure(&of_folder);

    if (error != 0 && live_end(live, LIVE_HALTED)) {
        live_log_error("halt: cannot sync %sthe folder %s: %s; check its disk, "
                       "and start the node again",
                       of_folder ? "" : "a file in ", live->config->data,
                       g_strerror(error));
    }
}

/* Carries out the effects that waited for the token, then tells the node. */
static void
synced(Live *live, const LiveDiskDone *done)
{
    Input input = {.kind = INPUT_SYNCED};
    GPtrArray *free_now;

    /* The program first hears of an error of its own file. */
    if (done->file[0] == '\0') {
        halt_if_sync_failed(live);
    }
    if (live->halted) {
        return;
    }
    if (done->error == 0 && !live_join(live)) {
        return;
    }
    free_now = live_wait_settle(live->wait, done->token, done->error);
    if (done->error != 0) {
        live_log_seldom_error(
            "cannot store %s durably: %s",
            done->file[0] == '\0' ? "the names of files" : done->file,
            done->error == ENOENT
                ? "it was removed or replaced; see LOST DATA in seedbed-node(1)"
                : g_strerror(done->error));
    }
    live->busy = true;
    for (unsigned i = 0; free_now != NULL && i < free_now->len; i++) {
        if (!live->halted) {
            live_effects_apply(live, free_now->pdata[i]);
        }
    }
    live->busy = false;
    if (free_now != NULL) {
        g_ptr_array_unref(free_now);
    }
    input.synced.token = done->token;
    input.synced.error = done->error;
    live_deliver(live, &input);
    halt_if_sync_failed(live);
}

static void
on_disk(uv_poll_t *poll, int status, int events)
{
    Live *live = poll->data;
    g_autoptr(GArray) answers = NULL;
    eventfd_t count;

    (void)status;
    (void)events;
    eventfd_read(live->disk_fd, &count);
    answers = live_disk_take(live->disk);
    for (unsigned i = 0; answers != NULL && i < answers->len; i++) {
        LiveDiskDone *done = &g_array_index(answers, LiveDiskDone, i);
        Input input = {.kind = INPUT_READ};

        live->asked--;
        if (done->kind == EFFECT_SYNC) {
            live_monitor_end_sync(&live->monitor, done->error);
            synced(live, done);
            continue;
        }
        input.read.token = done->token;
        input.read.error = done->error;
        if (done->bytes != NULL) {
            input.read.bytes = slice_bytes(done->bytes);
        }
        live_deliver(live, &input);
        bytes_unref(done->bytes);
    }
    if (live->asked == 0) {
        live_join(live);
    }
}

/* ---- time ---- */

static void
fire_timers(Live *live)
{
    SimTime now = live_now();
    unsigned count = 0;
    Input input = {.kind = INPUT_TIMER};

    while (count < TIMERS_AT_ONCE &&
           live_timers_pop(live->timers, now, &input.timer.id)) {
        live_deliver(live, &input);
        count++;
    }
}

/* Timers fire in on_prepare(), after the inputs of this turn. */
static void
on_timer(uv_poll_t *poll, int status, int events)
{
    Live *live = poll->data;
    uint64_t fired;

    (void)status;
    (void)events;
    if (read(live->timer_fd, &fired, sizeof fired) < 0 && errno != EAGAIN) {
        live_log_error("cannot read the timer: %s", g_strerror(errno));
    }
    live->armed = SIM_NEVER;
}

/* If a program has leaders and states no PROBE_READY, "ready" in the log means
 * that it knows a leader (live_leader.h). */
static void
announce_ready(Live *live)
{
    bool has_leaders = live->config->label[0] != '\0' || live->leader.missing ||
                       live->leader.told != 0;

    if (live->ready || !live->joined || live->stopping || live->halted ||
        live->config->task != LIVE_RUN ||
        (live->traits.states_ready && !live->stated_ready)) {
        return;
    }
    live->ready = true;
    if (live->traits.states_ready || !has_leaders) {
        live_log("ready");
    }
    live_notify_send(&live->notify, "READY=1");
}

/* A follower puts off its timer with each request. So the clock is only set to
 * earlier times, and may ring for nothing. */
static void
set_clock(Live *live)
{
    struct itimerspec spec = {{0, 0}, {0, 0}};
    SimTime next = live_timers_next(live->timers);

    if (next >= live->armed) {
        return;
    }
    live->armed = next;
    next = live_on_node_clock(next);
    spec.it_value.tv_sec = (time_t)(next / SIM_S);
    spec.it_value.tv_nsec = (long)(next % SIM_S);
    timerfd_settime(live->timer_fd, TFD_TIMER_ABSTIME, &spec, NULL);
}

static void
stay_awake(uv_idle_t *idle)
{
    (void)idle;
}

/* While the loop polls, it offers its core to others in each turn. */
static void
poll_or_sleep(Live *live)
{
    SimTime window = live->config->busy_poll != SIM_NEVER
                         ? live->config->busy_poll
                         : live->traits.busy_poll;
    SimTime before = live_now(), after;

    if (live->own.length == 0 &&
        !live_poll_is_due(&live->poll, before, window)) {
        uv_idle_stop(&live->awake);
        return;
    }
    uv_idle_start(&live->awake, stay_awake);
    sched_yield();
    after = live_now();
    live_poll_yielded(&live->poll, after, after - before);
}

/* Before the loop waits: timers fire, bytes leave, and the clock is set. */
static void
on_prepare(uv_prepare_t *prepare)
{
    Live *live = prepare->data;

    /* Otherwise an answer of the disk is on its way, and synced() looks. */
    if (live->asked == 0) {
        halt_if_sync_failed(live);
    }
    for (unsigned left = live->own.length; left > 0; left--) {
        g_autofree Input *input = g_queue_pop_head(&live->own);

        live_deliver(live, input);
    }
    fire_timers(live);
    announce_ready(live);
    live_network_flush(live->net);
    if (live->traits.followers_may_wait && !live->halted &&
        live->leader.told != 0 && live->leader.told != live->leader.self &&
        !live->leader.missing) {
        live_disk_try_here(live->disk);
    }
    live_disk_begin(live->disk);
    set_clock(live);
    poll_or_sleep(live);
}

/* ---- signals ---- */

static void
on_reloaded(void *user)
{
    Live *live = user;
    Input input;

    if (live->halted) {
        return;
    }
    if (live_reload_begin(live->reload,
                          live_folders_cluster(live->folders) != 0, &input)) {
        live_network_grow(live->net);
        live_network_guard(live->net);
        live_permits_reload(&live->permits, live->config);
        live_deliver(live, &input);
        live_permits_warn(&live->permits, live->config);
        live_reload_end(live->reload);
    }
    if (live->ready && !live->stopping) {
        live_notify_send(&live->notify, "READY=1");
    }
}

static void
on_hangup(uv_signal_t *handle, int number)
{
    Live *live = handle->data;

    (void)number;
    if (live->ready && !live->stopping) {
        live_notify_reloading(&live->notify);
    }
    live_reload_read(live->reload, &live->loop, on_reloaded, live);
}

static void
on_stop_timeout(uv_timer_t *timer)
{
    Live *live = timer->data;

    if (live_end(live, LIVE_HALTED)) {
        live_log_error("did not stop within %u s: exiting at once",
                       live->config->stop_timeout);
    }
}

static void
on_signal(uv_signal_t *handle, int number)
{
    Live *live = handle->data;
    Input input = {.kind = INPUT_STOP};

    if (live->halted) {
        return;
    }
    if (live->stopping) {
        live_log_warning("second signal to stop: exiting at once");
        live_end(live, LIVE_HALTED);
        return;
    }
    live_log("stopping on signal %d", number);
    live->stopping = true;
    live_notify_send(&live->notify, "STOPPING=1");
    uv_timer_start(&live->stop_timer, on_stop_timeout,
                   live->config->stop_timeout * 1000u, 0);
    live_deliver(live, &input);
}

void
live_events_init(Live *live)
{
    static const int numbers[3] = {SIGTERM, SIGINT, SIGHUP};

    live->disk_fd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
    g_assert(live->disk_fd >= 0);
    uv_poll_init(&live->loop, &live->disk_poll, live->disk_fd);
    live->disk_poll.data = live;
    uv_poll_start(&live->disk_poll, UV_READABLE, on_disk);
    uv_prepare_init(&live->loop, &live->prepare);
    live->prepare.data = live;
    uv_idle_init(&live->loop, &live->awake);
    uv_timer_init(&live->loop, &live->stop_timer);
    live->stop_timer.data = live;
    live->timer_fd = timerfd_create(NODE_CLOCK, TFD_NONBLOCK | TFD_CLOEXEC);
    g_assert(live->timer_fd >= 0);
    live->armed = SIM_NEVER;
    uv_poll_init(&live->loop, &live->timer_poll, live->timer_fd);
    live->timer_poll.data = live;
    for (unsigned i = 0; i < G_N_ELEMENTS(numbers); i++) {
        uv_signal_init(&live->loop, &live->signals[i]);
        live->signals[i].data = live;
        uv_signal_start(&live->signals[i],
                        numbers[i] == SIGHUP ? on_hangup : on_signal,
                        numbers[i]);
    }
    uv_poll_start(&live->timer_poll, UV_READABLE, on_timer);
    uv_prepare_start(&live->prepare, on_prepare);
}
