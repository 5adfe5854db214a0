/* SPDX-License-Identifier: Apache-2.0 */
/* The live loop: an input comes from a socket, a timer or the disk; the
 * program makes effects of it; they are carried out in order. */
#include "nodes/live/live.h"

#include <errno.h>
#include <signal.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <unistd.h>

#include "nodes/host/programs.h"
#include "nodes/live/util/live_log.h"
#include "nodes/live/util/live_text_file.h"
#include "nodes/live/backup/live_backup.h"
#include "nodes/live/identity/live_copy_mark.h"
#include "nodes/live/identity/live_found_mark.h"
#include "nodes/live/identity/live_membership.h"
#include "nodes/live/live_private.h"
#include "nodes/live/live_standard.h"
#include "nodes/live/identity/live_program_label.h"
#include "nodes/live/disk/live_disk_reserve.h"

static bool open_all(Live *live);
static void close_all(Live *live);
static void start_node(Live *live);
static void step(Live *live, Input *input);

/* Gives @config the founders that its folder remembers. Returns false if it
 * has a task that needs an identity, and the folder has none. */
static bool
consult_folder(LiveConfig *config)
{
    LiveMembership known;

    if (!live_membership_of(config, &known, NULL)) {
        return true; /* open_all() reports it */
    }
    config->founders = known.founders < config->node_count ? known.founders : 0;
    return (config->task != LIVE_RECOVER &&
            config->task != LIVE_CHANGE_PROGRAM) ||
           known.cluster != 0;
}

/* Returns false after an error, which is printed; then the exit code is set. */
static bool
make_node(Live *live, LiveConfig *config)
{
    char services[NODE_SERVICES_SIZE] = "";
    g_autoptr(GError) error = NULL;
    char text[256] = "";
    NodeSetup setup;

    if (!live_peers_load(&live->peers, &error)) {
        live_log_refusal("%s", error->message);
        live->code = LIVE_FAILED;
        return false;
    }
    setup = (NodeSetup){
        .self = config->self,
        .node_count = config->node_count,
        .config = config->program_config->str,
        .founders = live_config_founders(config),
        .unsafe_recover = config->task == LIVE_RECOVER,
        .peers = &live->peers.shown,
        .services = services,
        .user_file = &live->user_file,
        .traits = &live->traits,
        .permits = &live->permits.shown,
        .monitor = &live->monitor.shown,
    };
    live->node = live->program->make(&setup, text, sizeof text);
    if (live->node == NULL) {
        g_autofree char *refusal =
            live_config_refusal(config, programs_refusal(text, sizeof text));

        live_log_refusal("%s", refusal);
        live->code = LIVE_BAD_CONFIG;
    }
    config->founds_at_once =
        live->traits.states_ready && config->node_count == 1 &&
        !g_hash_table_contains(config->lines, "founding_wait");
    config->permits = &live->permits.shown;
    if (live->node != NULL &&
        !live_config_fits_rules(config, config->permits, &error)) {
        live_log_refusal("%s", error->message);
        live->code = LIVE_BAD_CONFIG;
        live->program->free(g_steal_pointer(&live->node));
    }
    config->watches_clients = live->traits.watches_clients;
    live_program_label(config, live->program->name, services);
    return live->node != NULL;
}

/* Prints @error and sets the exit code. */
static void
refuse_start(Live *live, const GError *error)
{
    bool mistake = error->domain == G_OPTION_ERROR;
    bool running = live->config->task != LIVE_RUN &&
                   g_error_matches(error, G_FILE_ERROR, G_FILE_ERROR_AGAIN);

    live_log_refusal("%s%s%s%s", mistake ? live->config->path : "",
                     mistake ? ": " : "", error->message,
                     running ? "; stop the node first" : "");
    live->code = mistake ? LIVE_BAD_CONFIG : LIVE_FAILED;
}

static void
mark_folder(Live *live)
{
    g_autoptr(GError) error = NULL;

    if (live_mark_set(live->config, &error)) {
        live_log("marked %s: this node may now found a new cluster",
                 live->config->data);
    } else {
        refuse_start(live, error);
    }
}

static void
back_up_or_restore(Live *live)
{
    const LiveConfig *config = live->config;
    bool restores = config->task == LIVE_RESTORE;
    g_autoptr(GError) error = NULL;

    signal(SIGXFSZ, SIG_IGN);
    if (restores ? !live_restore(config, live->program, live->node, &error)
                 : !live_backup(config, &error)) {
        live_log_refusal("%s: %s", restores ? "--restore" : "--backup",
                         error->message);
        live->code = LIVE_FAILED;
    } else if (restores) {
        live_log("restored %s; start the node, and all other founders from the "
                 "same backup",
                 config->data);
    } else {
        live_log("wrote the backup %s", config->backup);
    }
}

static void
run(Live *live)
{
    bool opened = open_all(live);

    if (opened && live->config->task == LIVE_CHANGE_PROGRAM) {
        g_autofree char *words = live_program_words(live->config->label);

        live_log("the folder %s now belongs to %s", live->config->data, words);
    } else if (opened) {
        start_node(live);
        /* If the node has halted already, this only clears uv_stop(). */
        uv_run(&live->loop, UV_RUN_DEFAULT);
    }
    close_all(live);
    live_log_close();
}

int
live_carry(const LiveConfig *config, const NodeProgram *program)
{
    LiveConfig whole = *config;
    Live live = {.config = &whole, .program = program};
    g_autoptr(GError) error = NULL;

    live_log_name(program->name, config->self);
    live_log_format(config->log_json);
    if (!consult_folder(&whole)) {
        live_log_refusal("nothing to %s: the folder %s belongs to no "
                         "cluster with an identity",
                         config->task == LIVE_RECOVER ? "recover" : "change",
                         config->data);
        return LIVE_BAD_CONFIG;
    }
    if ((config->task == LIVE_CHANGE_PROGRAM &&
         !live_program_may_change(config, &error)) ||
        (config->task != LIVE_RESTORE &&
         !live_restore_is_whole(config, &error))) {
        refuse_start(&live, error);
        return live.code;
    }
    g_assert(program->abi <= NODE_ABI);
    live_peers_init(&live.peers, &whole);
    live_permits_init(&live.permits, config);
    live.reload = live_reload_new(&live.peers, program);
    if (make_node(&live, &whole)) {
        if (config->task == LIVE_FOUND) {
            mark_folder(&live);
        } else if (config->backup != NULL) {
            back_up_or_restore(&live);
        } else {
            run(&live);
        }
        program->free(live.node);
    }
    live_reload_free(live.reload);
    live_permits_clear(&live.permits);
    live_peers_clear(&live.peers);
    return live.code;
}

/* ---- inputs ---- */

SimTime
live_clock_ns(clockid_t clock)
{
    struct timespec time;

    clock_gettime(clock, &time);
    return (SimTime)time.tv_sec * SIM_S + (SimTime)time.tv_nsec;
}

/* NODE_CLOCK at INPUT_START. A process has one node. */
static SimTime started_at = SIM_NEVER;

SimTime
live_now(void)
{
    SimTime now = live_clock_ns(NODE_CLOCK);

    return now - MIN(started_at, now);
}

SimTime
live_on_node_clock(SimTime at)
{
    g_assert(started_at != SIM_NEVER);
    return started_at + MIN(at, SIM_NEVER - started_at);
}

/* Gives @note to the Raft of @user, a Live. Returns false if there is none. */
static bool
tell_raft(void *user, RaftNote note)
{
    Live *live = user;
    Input input = {.kind = INPUT_MESSAGE,
                   .message = {link_datagram(live->config->self), CHANNEL_RAFT,
                               slice_of(&note, sizeof note)}};

    if (live->monitor.shown.raft == NULL) {
        return false;
    }
    live_deliver(live, &input);
    return true;
}

/* Makes the node cautious if its folder may lack acknowledged writes. */
static void
check_folder(Live *live)
{
    const LiveConfig *config = live->config;
    bool copied = live_copy_mark_check(config->data);
    bool restored = live_folders_restored(live_folders_origin(live->folders));
    bool doubts = (copied || restored) && config->node_count > 1 &&
                  tell_raft(live, (RaftNote){.kind = RAFT_NOTE_DOUBT});

    if (copied) {
        live_log_warning(
            "the folder %s is a copy and may lack acknowledged writes%s; the "
            "safe way is --backup and --restore, see COPIES in seedbed-node(1)",
            config->data,
            doubts ? ", so this node votes only when all voters run or it has "
                     "caught up with a leader"
                   : "");
    } else if (doubts) {
        live_log("restored from a backup: the cluster begins when all its "
                 "founders run");
    }
    live->original = !copied || !doubts;
    if (live->original) {
        live_copy_mark_renew(config->data);
    }
}

static void
start_node(Live *live)
{
    Input input = {.kind = INPUT_START};

    live_disk_share(live->disk, live->user_file);
    input.start.incarnation = live_disk_incarnation(live->disk);
    input.start.files = live_disk_files(live->disk, &input.start.file_count);
    if (live->config->task == LIVE_RUN) {
        live_permits_warn(&live->permits, live->config);
    }
    live_log("started: incarnation %llu, %u files",
             (unsigned long long)input.start.incarnation,
             input.start.file_count);
    live_deliver(live, &input);
    if (live->config->task == LIVE_RUN && live->config->label[0] != '\0' &&
        !live->halted) {
        check_folder(live);
        live->backup = (LiveBackupServer){.config = live->config,
                                          .disk = live->disk,
                                          .permits = &live->permits,
                                          .ask = tell_raft,
                                          .user = live};
        live_backup_server_open(&live->backup, &live->loop);
    }
    if (input.start.incarnation > 1 || live->asked == 0) {
        live_join(live);
    }
}

bool
live_join(Live *live)
{
    g_autoptr(GError) error = NULL;

    if (live->joined || live->halted) {
        return live->joined;
    }
    if (!live_disk_count_first(live->disk, &error)) {
        live_end(live, LIVE_FAILED);
        live_log_error("halt: cannot count the first start: %s",
                       error->message);
        return false;
    }
    live->joined = true;
    if (live->traits.survives_full_disk) {
        live_reserve_take(live->config->data);
    }
    if (live->config->task != LIVE_RECOVER) {
        live_network_start(live->net);
    }
    return true;
}

bool
live_end(Live *live, int code)
{
    if (live->halted) {
        return false;
    }
    live->code = code;
    live->halted = true;
    uv_stop(&live->loop);
    if (live->disk != NULL) {
        live_disk_begin(live->disk); /* the loop will not do that any more */
    }
    return true;
}

void
live_deliver(void *user, Input *input)
{
    Live *live = user;

    if (live->halted) {
        return;
    }
    if (live->busy) {
        g_assert(input->kind == INPUT_LINK);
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
    input->now = live->now = live_now();
    if (input->kind == INPUT_START) {
        started_at = live_clock_ns(NODE_CLOCK);
    }
    input->wall = live_clock_ns(CLOCK_REALTIME);
    input->dice = (Dice){live->dice_key, live->dice_counter++};
    if (input->kind != INPUT_TIMER) {
        live->poll.heard = input->now;
    }
    if (input->kind == INPUT_LINK && input->link.state == LINK_UP &&
        (input->link.link & LINK_ACCEPTED) != 0) {
        live_wait_drop_stream(live->wait, input->link.link);
    }
    effects_reset(&live->fx);
    if (live->monitor.server == NULL ||
        !live_monitor_step(&live->monitor, input, &live->fx)) {
        live->program->step(live->node, input, &live->fx);
    }
    live_wait_announce(live->wait, &live->fx);
    live->busy = true;
    for (unsigned i = 0; i < live->fx.count && !live->halted; i++) {
        const Effect *effect = &live->fx.items[i];

        switch (live_wait_state(live->wait, effect->after)) {
        case LIVE_WAIT_DURABLE:
            live_effects_apply(live, effect);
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

/* ---- opening and closing ---- */

static void
on_lost(void *user, NodeId peer, LiveFolderVerdict why)
{
    Live *live = user;

    if (!live_end(live, LIVE_HALTED)) {
        return;
    }
    if (why == LIVE_FOLDER_SELF_EXCLUDED) {
        live_log_error(
            "halt: the data folder %s is from before a forced recovery of "
            "its cluster; see LOST MAJORITY in seedbed-node(1)",
            live->config->data);
    } else {
        live_log_error(
            "halt: the data folder %s is %s that this node had when node "
            "%u last heard of it; see LOST DATA in seedbed-node(1)",
            live->config->data,
            why == LIVE_FOLDER_SELF_OLD ? "an older copy of the one"
                                        : "not the one",
            peer);
    }
}

/* Returns the old soft limit. */
static uint64_t
raise_file_limit(void)
{
    struct rlimit old, raised;

    getrlimit(RLIMIT_NOFILE, &old);
    raised = old;
    raised.rlim_cur = CLAMP(65536, old.rlim_cur, old.rlim_max);
    setrlimit(RLIMIT_NOFILE, &raised);
    return old.rlim_cur;
}

/* Returns false after an error, which is printed; then the exit code is set. */
static bool
open_all(Live *live)
{
    g_autoptr(GError) error = NULL;

    live_disk_await(live->config->data);
    live->file_limit = raise_file_limit();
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
    live_notify_open(&live->notify, &live->loop);
    live_memory_init(&live->memory, &live->loop);
    live_monitor_open(&live->monitor, live);
    live_events_init(live);
    live_standard_hold_hangup(false);
    live_children_init(live);
    live->net = live_network_new(&live->loop, live->config, live_deliver, live);
    live->permits.net = live->net;
    live_leader_init(&live->leader, &live->loop, live->config, live->net);
    if (live->config->task != LIVE_RUN ||
        live_network_listen(live->net, &error)) {
        live->disk = live_disk_open(
            live->config->data, live->config->io_threads, &live->traits,
            live->config->task == LIVE_RECOVER, live_events_wake, live, &error);
    }
    if (live->disk != NULL && live_program_claim(live->config, &error)) {
        live->folders = live_folders_open(
            live->config->data, live->config->self, live->peers.line_count,
            live->config->founders, &error);
    }
    if (live->folders == NULL ||
        !(live->config->task == LIVE_RECOVER ||
          live_folders_may_run(live->folders, &error))) {
        refuse_start(live, error);
        return false;
    }
    live_lines_limit_wait();
    live_network_check(live->net, live->folders, on_lost);
    live_network_learn(live->net, &live->peers);
    return true;
}

/* The network closes its own sockets. */
static void
close_handle(uv_handle_t *handle, void *unused)
{
    (void)unused;
    if (!uv_is_closing(handle) && handle->type != UV_TCP &&
        handle->type != UV_NAMED_PIPE) {
        uv_close(handle, NULL);
    }
}

static void
close_all(Live *live)
{
    live->halted = true;
    if (live->ready && !live->stopping) {
        live_notify_send(&live->notify, "STOPPING=1");
    }
    live_children_close(live);
    if (live->original && live->code == LIVE_STOPPED) {
        live_copy_mark_renew(live->config->data);
    }
    live_disk_close(live->disk);
    live_network_stop(live->net);
    uv_walk(&live->loop, close_handle, NULL);
    live_backup_server_close(&live->backup);
    signal(SIGHUP, SIG_IGN); /* libuv has restored the default */
    live_network_drain(live->net);
    uv_run(&live->loop, UV_RUN_DEFAULT);
    live_network_free(live->net);
    live_folders_free(live->folders);
    live_notify_close(&live->notify);
    close(live->timer_fd);
    close(live->disk_fd);
    uv_loop_close(&live->loop);
    live_monitor_close(&live->monitor);
    live_timers_free(live->timers);
    live_wait_free(live->wait);
    g_array_unref(live->later);
    g_queue_clear_full(&live->own, g_free);
    effects_clear(&live->fx);
}
