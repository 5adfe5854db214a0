/* SPDX-License-Identifier: Apache-2.0 */
/* The live loop: an input comes from a socket, a timer or the disk; the
 * program makes effects of it; they are carried out in order. */
#include "nodes/live/live.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>
#include <uv.h>

#include "nodes/effects.h"
#include "nodes/host/programs.h"
#include "nodes/live/live_disk.h"
#include "nodes/live/live_leader.h"
#include "nodes/live/live_log.h"
#include "nodes/live/live_membership.h"
#include "nodes/live/live_network.h"
#include "nodes/live/live_reload.h"
#include "nodes/live/live_timer.h"
#include "nodes/live/live_wait.h"
#include "nodes/probes.h"

/* Timers fired in one go before sockets and disk are looked at again. */
#define TIMERS_AT_ONCE 64
/* The monotonic clock of the node. It goes on while the machine is suspended;
 * otherwise a promise that ends after some time, such as the lease of a leader,
 * would last longer at this node than elsewhere. */
#define NODE_CLOCK CLOCK_BOOTTIME

typedef struct Live {
    const LiveConfig *config; /* as it is now */
    LiveReload *reload;
    const NodeProgram *program;
    void *node;
    Effects fx;
    uint64_t dice_key;
    uint64_t dice_counter;
    LiveDisk *disk;
    LiveFolders *folders;
    LiveNetwork *net;
    LiveTimers *timers;
    LiveWait *wait;
    GArray *later;  /* Input: LINK that came while effects were carried out */
    unsigned asked; /* READs and SYNCs that the disk has not answered yet */
    bool busy;      /* carrying out effects */
    bool joined;    /* others can hear of this node */
    bool stopping;
    bool halted;
    bool acted;    /* it has done more than read its files */
    InputKind got; /* the input of this step */
    int code;
    SimTime armed; /* deadline of timer_fd */
    int timer_fd;
    uv_loop_t loop;
    uv_poll_t timer_poll;
    uv_async_t disk_async;
    uv_prepare_t prepare;
    uv_signal_t signals[3];
    uv_timer_t stop_timer;
    LiveLeader leader;
} Live;

static bool open_all(Live *live);
static void close_all(Live *live);
static void start_node(Live *live);
static bool join(Live *live);
static bool end(Live *live, int code);
static void deliver(void *user, Input *input);
static void step(Live *live, Input *input);
static void apply(Live *live, const Effect *effect);
static void on_disk(uv_async_t *async);
static void on_disk_thread(void *user);
static void on_timer(uv_poll_t *poll, int status, int events);
static void on_prepare(uv_prepare_t *prepare);
static void on_lost(void *user, NodeId peer, LiveFolderVerdict why);
static void on_signal(uv_signal_t *handle, int number);
static void on_hangup(uv_signal_t *handle, int number);
static void on_stop_timeout(uv_timer_t *timer);

/* Gives @config the founders that its folder remembers. Returns false if it
 * asks for a recovery of a folder without an identity. */
static bool
consult_folder(LiveConfig *config)
{
    LiveMembership known;

    if (!live_membership_of(config, &known, NULL)) {
        return true; /* open_all() reports it */
    }
    config->founders = known.founders < config->node_count ? known.founders : 0;
    return !config->unsafe_recover || known.cluster != 0;
}

int
live_carry(const LiveConfig *config, const NodeProgram *program)
{
    Live live = {.program = program};
    LiveConfig whole = *config;
    NodeSetup setup = {
        .self = config->self,
        .node_count = config->node_count,
        .config = config->program_config->str,
        .unsafe_recover = config->unsafe_recover,
    };
    char error[256] = "";

    if (!consult_folder(&whole)) {
        fprintf(stderr,
                "seedbed-node: nothing to recover: the folder %s belongs to no "
                "cluster with an identity\n",
                config->data);
        return LIVE_BAD_CONFIG;
    }
    setup.founders = live_config_founders(&whole);
    live_log_name(program->name, config->self);
    g_assert(program->abi == NODE_ABI);
    live.node = program->make(&setup, error, sizeof error);
    if (live.node == NULL) {
        g_autofree char *refusal =
            live_config_refusal(config, programs_refusal(error, sizeof error));

        fprintf(stderr, "seedbed-node: %s\n", refusal);
        return LIVE_BAD_CONFIG;
    }
    live.reload = live_reload_new(&whole, program);
    live.config = live_reload_config(live.reload);
    if (open_all(&live)) {
        start_node(&live);
        if (!live.halted) {
            uv_run(&live.loop, UV_RUN_DEFAULT);
        }
    }
    close_all(&live);
    program->free(live.node);
    live_reload_free(live.reload);
    return live.code;
}

/* ---- inputs ---- */

static SimTime
clock_ns(clockid_t clock)
{
    struct timespec time;

    clock_gettime(clock, &time);
    return (SimTime)time.tv_sec * SIM_S + (SimTime)time.tv_nsec;
}

static void
start_node(Live *live)
{
    Input input = {.kind = INPUT_START};

    input.start.incarnation = live_disk_incarnation(live->disk);
    input.start.files = live_disk_files(live->disk, &input.start.file_count);
    live_log("started: incarnation %llu, %u files",
             (unsigned long long)input.start.incarnation,
             input.start.file_count);
    deliver(live, &input);
    if (input.start.incarnation > 1 || live->asked == 0) {
        join(live);
    }
}

/* Starts the network. The first start of a node waits with it until a SYNC is
 * done, or the program wants nothing from the disk. It counts from then on: if
 * it ends before, the node has promised nothing to anybody, and the next start
 * is the first one again. Returns false if the node cannot go on. */
static bool
join(Live *live)
{
    g_autoptr(GError) error = NULL;

    if (live->joined || live->halted) {
        return live->joined;
    }
    if (!live_disk_count_first(live->disk, &error)) {
        end(live, LIVE_FAILED);
        live_log("halt: cannot count the first start: %s", error->message);
        return false;
    }
    live->joined = true;
    if (!live->config->unsafe_recover) {
        live_network_start(live->net);
    }
    return true;
}

/* Ends the loop. Returns false if it has ended already: only the first reason
 * counts. */
static bool
end(Live *live, int code)
{
    if (live->halted) {
        return false;
    }
    live->code = code;
    live->halted = true;
    uv_stop(&live->loop);
    return true;
}

/* The one way in. What the carrying out of effects causes at once (a stream
 * that cannot be opened) waits for the end of the list. */
static void
deliver(void *user, Input *input)
{
    Live *live = user;

    if (live->busy) {
        g_assert(input->kind == INPUT_LINK || input->kind == INPUT_CHILD);
        g_array_append_val(live->later, *input);
        return;
    }
    step(live, input);
    while (live->later->len > 0) {
        Input next = g_array_index(live->later, Input, 0);

        g_array_remove_index(live->later, 0);
        step(live, &next);
    }
}

static void
step(Live *live, Input *input)
{
    if (live->halted) {
        return;
    }
    live->got = input->kind;
    input->now = clock_ns(NODE_CLOCK);
    input->wall = clock_ns(CLOCK_REALTIME);
    input->dice = (Dice){live->dice_key, live->dice_counter++};
    effects_reset(&live->fx);
    live->program->step(live->node, input, &live->fx);
    live_wait_announce(live->wait, &live->fx);
    live->busy = true;
    for (unsigned i = 0; i < live->fx.count && !live->halted; i++) {
        const Effect *effect = &live->fx.items[i];

        switch (live_wait_state(live->wait, effect->after)) {
        case LIVE_WAIT_DURABLE:
            apply(live, effect);
            break;
        case LIVE_WAIT_PENDING:
            live_wait_hold(live->wait, effect);
            break;
        case LIVE_WAIT_FAILED:
            break;
        }
    }
    live->busy = false;
}

/* ---- effects ---- */

/* Returns true for an effect that a node can have while it only reads its
 * files. Clients may connect by then, and are refused. */
static bool
comes_early(EffectKind kind)
{
    return kind == EFFECT_READ || kind == EFFECT_PROBE || kind == EFFECT_HALT ||
           kind == EFFECT_SEND || kind == EFFECT_CLOSE || kind == EFFECT_PAUSE;
}

/* Returns true if a node that halts now has only read its files, and halts
 * because of them. */
static bool
cannot_start(const Live *live)
{
    return !live->acted &&
           (live->got == INPUT_START || live->got == INPUT_READ);
}

/* Call it before the program changes a file. If a forced recovery ends earlier,
 * the node can start as before. Returns false if the node cannot go on. */
static bool
mark_recovery(Live *live)
{
    g_autoptr(GError) error = NULL;

    if (live->config->unsafe_recover &&
        !live_folders_begin_recovery(live->folders, &error)) {
        live_log("halt: %s; run --unsafe-recover again", error->message);
        end(live, LIVE_FAILED);
        return false;
    }
    return true;
}

static void
end_recovery(Live *live)
{
    g_autoptr(GError) error = NULL;

    if (live->stopping) {
        live_log("interrupted: run --unsafe-recover again");
        end(live, LIVE_HALTED);
    } else if (!live_folders_begin_recovery(live->folders, &error) ||
               !live_folders_end_recovery(live->folders, &error)) {
        live_log("halt: %s; run --unsafe-recover again", error->message);
        end(live, LIVE_FAILED);
    } else {
        live_log(
            "recovered: this node is the only member; start it with --config");
        end(live, LIVE_STOPPED);
    }
}

static void
halt(Live *live, const Effect *effect)
{
    g_autofree char *reason =
        effect->part_count == 0 ? g_strdup("")
                                : g_strndup((const char *)effect->parts[0].data,
                                            effect->parts[0].size);

    if (live->config->unsafe_recover && strcmp(reason, "stopped") == 0) {
        end_recovery(live);
    } else if (live->stopping && strcmp(reason, "stopped") == 0) {
        live_log("stopped");
    } else {
        live_log("%s: %s", live->stopping ? "stopped" : "halt", reason);
    }
    end(live, live->stopping       ? LIVE_STOPPED
              : cannot_start(live) ? LIVE_FAILED
                                   : LIVE_HALTED);
    live_network_flush(live->net);
}

static void
log_probe(const Effect *effect)
{
    static const char *const texts[] = {
        "",
#define PROBE(name, text, values) text,
#include "nodes/probes.def"
#undef PROBE
    };
    g_autoptr(GString) line = g_string_new("probe ");

    if (effect->probe.id < G_N_ELEMENTS(texts)) {
        g_string_append(line, texts[effect->probe.id]);
    } else {
        g_string_append_printf(line, "%u", effect->probe.id);
    }
    for (uint32_t i = 0; i < effect->probe.count; i++) {
        g_string_append_printf(line, " %llu",
                               (unsigned long long)effect->probe.values[i]);
    }
    live_log("%s", line->str);
}

static void
note_cluster(Live *live, uint64_t cluster)
{
    g_autoptr(GError) error = NULL;
    bool was_spare = live_folders_spare(live->folders);

    if (!live_folders_set_cluster(live->folders, cluster, &error)) {
        end(live, LIVE_FAILED);
        live_log("halt: %s", error->message);
        return;
    }
    live_log("belongs to cluster %" G_GUINT64_FORMAT, cluster);
    live_network_tell_cluster(live->net);
    if (was_spare) {
        live_network_check_again(live->net);
    }
}

/* Tells the node that its child process ended at once: live nodes cannot start
 * processes. */
static void
refuse_spawn(Live *live, const Effect *effect)
{
    Input input = {.kind = INPUT_CHILD};

    live_log("cannot start child process %llu: a live node cannot have any",
             (unsigned long long)effect->child.token);
    input.child.token = effect->child.token;
    input.child.exited = true;
    input.child.status = 127; /* as a shell says "not found" */
    deliver(live, &input);
}

static void
apply(Live *live, const Effect *effect)
{
    live->acted = live->acted || !comes_early(effect->kind);
    switch (effect->kind) {
    case EFFECT_SEND:
        live_network_send(live->net, effect);
        break;
    case EFFECT_TIMER:
        live_timers_set(live->timers, effect->timer.id, effect->timer.at);
        break;
    case EFFECT_WRITE:
    case EFFECT_TRUNCATE:
    case EFFECT_ALLOCATE:
    case EFFECT_RENAME:
    case EFFECT_REMOVE:
        if (mark_recovery(live)) {
            live_disk_submit(live->disk, effect);
        }
        break;
    case EFFECT_SYNC:
    case EFFECT_READ:
        live->asked++;
        live_disk_submit(live->disk, effect);
        break;
    case EFFECT_OPEN:
        if (join(live)) {
            live_network_open(live->net, effect->stream.link);
        }
        break;
    case EFFECT_CLOSE:
        live_network_close(live->net, effect->stream.link);
        break;
    case EFFECT_PAUSE:
        live_network_pause(live->net, effect->stream.link,
                           effect->stream.paused);
        break;
    case EFFECT_SPAWN:
        refuse_spawn(live, effect);
        break;
    case EFFECT_SIGNAL:
        break; /* to a child that never was */
    case EFFECT_LOCAL:
        live_log(
            "discarded bytes for channel %u: the node has no such protocol",
            effect->local.to);
        break;
    case EFFECT_PROBE:
        if (effect->probe.id == PROBE_CONFIG) {
            live_reload_note(live->reload, effect);
        } else if (effect->probe.id == PROBE_CLUSTER &&
                   effect->probe.count > 0) {
            note_cluster(live, effect->probe.values[0]);
        }
        live_leader_note(&live->leader, effect);
        if (live->config->log_probes) {
            log_probe(effect);
        }
        break;
    case EFFECT_HALT:
        halt(live, effect);
        break;
    }
}

/* ---- the disk answers ---- */

static void
on_disk_thread(void *user)
{
    Live *live = user;

    uv_async_send(&live->disk_async);
}

/* Carries out the effects that waited for the token, then tells the node. */
static void
synced(Live *live, const LiveDiskDone *done)
{
    Input input = {.kind = INPUT_SYNCED};
    GPtrArray *free_now;

    if (done->error == 0 && !join(live)) {
        return;
    }
    free_now = live_wait_settle(live->wait, done->token, done->error);
    if (done->error != 0) {
        live_log(
            "cannot store %s durably: %s",
            done->file[0] == '\0' ? "the names of files" : done->file,
            done->error == ENOENT
                ? "it was removed or replaced; see LOST DATA in seedbed-node(1)"
                : g_strerror(done->error));
    }
    live->busy = true;
    for (unsigned i = 0; free_now != NULL && i < free_now->len; i++) {
        if (!live->halted) {
            apply(live, free_now->pdata[i]);
        }
    }
    live->busy = false;
    if (free_now != NULL) {
        g_ptr_array_unref(free_now);
    }
    input.synced.token = done->token;
    input.synced.error = done->error;
    deliver(live, &input);
}

static void
on_disk(uv_async_t *async)
{
    Live *live = async->data;
    g_autoptr(GArray) answers = live_disk_take(live->disk);

    for (unsigned i = 0; answers != NULL && i < answers->len; i++) {
        LiveDiskDone *done = &g_array_index(answers, LiveDiskDone, i);
        Input input = {.kind = INPUT_READ};

        live->asked--;
        if (done->kind == EFFECT_SYNC) {
            synced(live, done);
            continue;
        }
        input.read.token = done->token;
        input.read.error = done->error;
        if (done->bytes != NULL) {
            input.read.bytes = slice_bytes(done->bytes);
        }
        deliver(live, &input);
        bytes_unref(done->bytes);
    }
    if (live->asked == 0) {
        join(live);
    }
}

/* ---- time ---- */

static void
on_timer(uv_poll_t *poll, int status, int events)
{
    Live *live = poll->data;
    SimTime now = clock_ns(NODE_CLOCK);
    uint64_t fired;
    TimerId id;

    (void)status;
    (void)events;
    if (read(live->timer_fd, &fired, sizeof fired) < 0 && errno != EAGAIN) {
        live_log("cannot read the timer: %s", g_strerror(errno));
    }
    live->armed = SIM_NEVER;
    for (unsigned i = 0; i < TIMERS_AT_ONCE; i++) {
        Input input = {.kind = INPUT_TIMER};

        if (!live_timers_pop(live->timers, now, &id)) {
            break;
        }
        input.timer.id = id;
        deliver(live, &input);
    }
}

/* Before the loop waits: bytes leave, and the clock is set. */
static void
on_prepare(uv_prepare_t *prepare)
{
    Live *live = prepare->data;
    struct itimerspec spec = {{0, 0}, {0, 0}};
    SimTime next;

    live_network_flush(live->net);
    next = live_timers_next(live->timers);
    if (next == live->armed) {
        return;
    }
    live->armed = next;
    if (next != SIM_NEVER) {
        next = MAX(next, 1); /* zero would disarm */
        spec.it_value.tv_sec = (time_t)(next / SIM_S);
        spec.it_value.tv_nsec = (long)(next % SIM_S);
    }
    timerfd_settime(live->timer_fd, TFD_TIMER_ABSTIME, &spec, NULL);
}

/* ---- signals ---- */

static void
on_hangup(uv_signal_t *handle, int number)
{
    Live *live = handle->data;
    Input input;

    (void)number;
    if (live_reload_begin(live->reload, &input)) {
        deliver(live, &input);
        live_reload_end(live->reload);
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
        live_log("second signal to stop: exiting at once");
        end(live, LIVE_HALTED);
        return;
    }
    live_log("stopping on signal %d", number);
    live->stopping = true;
    uv_timer_start(&live->stop_timer, on_stop_timeout,
                   live->config->stop_timeout * 1000u, 0);
    deliver(live, &input);
}

static void
on_lost(void *user, NodeId peer, LiveFolderVerdict why)
{
    Live *live = user;

    if (!end(live, LIVE_HALTED)) {
        return;
    }
    if (why == LIVE_FOLDER_SELF_EXCLUDED) {
        live_log("halt: the data folder %s is from before a forced recovery of "
                 "its cluster; see LOST MAJORITY in seedbed-node(1)",
                 live->config->data);
    } else {
        live_log("halt: the data folder %s is %s that this node had when node "
                 "%u last heard of it; see LOST DATA in seedbed-node(1)",
                 live->config->data,
                 why == LIVE_FOLDER_SELF_OLD ? "an older copy of the one"
                                             : "not the one",
                 peer);
    }
}

static void
on_stop_timeout(uv_timer_t *timer)
{
    Live *live = timer->data;

    if (end(live, LIVE_HALTED)) {
        live_log("did not stop within %u s: exiting at once",
                 live->config->stop_timeout);
    }
}

/* ---- opening and closing ---- */

static void
init_handles(Live *live)
{
    static const int numbers[3] = {SIGTERM, SIGINT, SIGHUP};

    uv_async_init(&live->loop, &live->disk_async, on_disk);
    live->disk_async.data = live;
    uv_prepare_init(&live->loop, &live->prepare);
    live->prepare.data = live;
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

static void
raise_file_limit(void)
{
    struct rlimit limit;

    if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
        limit.rlim_cur = MIN(limit.rlim_max, 65536);
        setrlimit(RLIMIT_NOFILE, &limit);
    }
}

/* Returns false after an error, which is printed; then the exit code is set. */
static bool
open_all(Live *live)
{
    g_autoptr(GError) error = NULL;

    raise_file_limit();
    signal(SIGPIPE, SIG_IGN);
    signal(SIGXFSZ, SIG_IGN); /* a file too large is a failed write */
    while (getrandom(&live->dice_key, sizeof live->dice_key, 0) < 0) {
        g_assert(errno == EINTR);
    }
    effects_init(&live->fx);
    live->timers = live_timers_new();
    live->wait = live_wait_new();
    live->later = g_array_new(FALSE, FALSE, sizeof(Input));
    uv_loop_init(&live->loop);
    init_handles(live);
    live->net = live_network_new(&live->loop, live->config, deliver, live);
    live_leader_init(&live->leader, &live->loop, live->config, live->net);
    if (live_network_listen(live->net, &error)) {
        live->disk =
            live_disk_open(live->config->data, live->config->io_threads,
                           on_disk_thread, live, &error);
    }
    if (live->disk != NULL) {
        live->folders = live_folders_open(
            live->config->data, live->config->self, live->config->node_count,
            live->config->founders, &error);
    }
    if (live->folders == NULL ||
        !(live->config->unsafe_recover ||
          live_folders_may_run(live->folders, &error))) {
        bool mistake = error->domain == G_OPTION_ERROR;

        fprintf(stderr, "seedbed-node: %s%s%s\n",
                mistake ? live->config->path : "", mistake ? ": " : "",
                error->message);
        live->code = mistake ? LIVE_BAD_CONFIG : LIVE_FAILED;
        return false;
    }
    live_network_check(live->net, live->folders, on_lost);
    return true;
}

static void
close_handle(uv_handle_t *handle, void *unused)
{
    (void)unused;
    if (!uv_is_closing(handle)) {
        uv_close(handle, NULL);
    }
}

static void
close_all(Live *live)
{
    live->halted = true;
    live_disk_close(live->disk);
    live_network_stop(live->net);
    uv_walk(&live->loop, close_handle, NULL);
    uv_run(&live->loop, UV_RUN_DEFAULT);
    live_network_free(live->net);
    live_folders_free(live->folders);
    close(live->timer_fd);
    uv_loop_close(&live->loop);
    live_timers_free(live->timers);
    live_wait_free(live->wait);
    g_array_unref(live->later);
    effects_clear(&live->fx);
}
