/* SPDX-License-Identifier: Apache-2.0 */
/* Runs each node in a process of its own. Its memory is really separate, and a
 * crash is SIGKILL. process.c watches the child and finds out why it failed. */
#include "sim/carriers/carrier.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "nodes/bugs.h"
#include "sim/carriers/death_cause.h"
#include "sim/carriers/debugger.h"
#include "sim/carriers/process.h"
#include "sim/util/pinned_file.h"
#include "sim/util/real_clock.h"

/* Files that are open for other things than nodes. */
#define FILES_OTHERS 32u

static bool process_start(Carrier *carrier, const NodeSetup *setup,
                          GError **error);
static unsigned process_step(Carrier *carrier, const Input *inputs,
                             unsigned count, Effects *fx, unsigned *done,
                             CarrierDeath *death);
static TransportResult receive_reply(Process *process, unsigned number,
                                     unsigned room, Effects *fx,
                                     unsigned *count, bool *more);
static void process_kill(Carrier *carrier);
static void process_free(Carrier *carrier);
static bool debugged_start(Carrier *carrier, const NodeSetup *setup,
                           GError **error);
static unsigned debugged_step(Carrier *carrier, const Input *inputs,
                              unsigned count, Effects *fx, unsigned *done,
                              CarrierDeath *death);
static bool spawn(Process *process, GError **error);
static bool spawn_with(Process *process, int socket_fd, GError **error);
static bool shake_hands(Process *process, const NodeSetup *setup,
                        GError **error);
static TransportResult send_setup(Process *process, const NodeSetup *setup,
                                  const ControlHello *hello);
static bool fail(Process *process, TransportResult result, GError **error);
static char **environment(void);
static int high(int fd);
static uint64_t files_needed(NodeId node);
static uint64_t files_allowed(void);

static const CarrierOps ops = {"process",    true,         process_start,
                               process_step, process_kill, process_free};
static const CarrierOps debugged_ops = {"process",      false,
                                        debugged_start, debugged_step,
                                        process_kill,   process_free};

static unsigned
process_step(Carrier *carrier, const Input *inputs, unsigned count, Effects *fx,
             unsigned *done, CarrierDeath *death)
{
    Process *process = (Process *)carrier;
    TransportResult result;
    SimTime due = SIM_NEVER;
    bool more = true;

    g_assert(count >= 1 && process->pid > 0);
    count = MIN(count, CARRIER_BATCH_MAX);
    process->out.size = 0;
    for (unsigned i = 0; i < count; i++) {
        control_put_input(&process->out, &inputs[i]);
    }
    process_watch(process);
    if (process->config.placement != NULL) {
        placement_ask(process->config.placement, &process->placed,
                      real_clock_now());
    }
    *done = 0;
    result = transport_send(&process->transport, CONTROL_STEP_REQUEST,
                            &process->out, true, -1);
    for (unsigned i = 0; result == TRANSPORT_DONE && more; i++) {
        unsigned taken = 0;

        result =
            receive_reply(process, i, count - *done, fx + *done, &taken, &more);
        for (unsigned end = *done + taken; *done < end; ++*done) {
            if (*done > 0 && !control_may_go_on(&fx[*done - 1], carrier->node,
                                                &inputs[*done], &due)) {
                g_strlcpy(process->transport.error.text,
                          "took an input before an event of its own",
                          sizeof process->transport.error.text);
                result = TRANSPORT_NONSENSE;
                break;
            }
        }
        if (result == TRANSPORT_DONE) {
            process_watch(process); /* the limits are for one input */
        }
    }
    if (G_LIKELY(result == TRANSPORT_DONE)) {
        /* Output of a program that does not report it by itself, as child.c
         * does. */
        printed_take(&process->printed, &fx[*done - 1]);
        return *done;
    }
    for (unsigned i = *done; i < count; i++) {
        effects_reset(&fx[i]); /* an incomplete list */
    }
    process_bury(process, result, death);
    return 0;
}

/* Receives reply @number to a request. Its buffer is kept until the next
 * request, because the effects point into it. */
static TransportResult
receive_reply(Process *process, unsigned number, unsigned room, Effects *fx,
              unsigned *count, bool *more)
{
    Transport *transport = &process->transport;
    ControlKind kind;
    Slice message;
    Wire kept;
    TransportResult result = transport_receive(transport, &kind, &message);

    if (result == TRANSPORT_GAVE_UP && process->ended) {
        /* The process may have written effects to the ring before it ended. */
        result = transport_receive(transport, &kind, &message);
    }
    if (result != TRANSPORT_DONE) {
        return result;
    }
    g_assert(number < CARRIER_BATCH_MAX);
    kept = transport->in;
    transport->in = process->replies[number];
    process->replies[number] = kept;
    if (kind != CONTROL_STEP_REPLY) {
        g_strlcpy(transport->error.text, "not a step reply",
                  sizeof transport->error.text);
        return TRANSPORT_NONSENSE;
    }
    if (!control_get_reply(message, fx, room, count, more, &transport->error)) {
        return TRANSPORT_NONSENSE;
    }
    if (*more && *count == room) {
        g_strlcpy(transport->error.text, "more answers than questions",
                  sizeof transport->error.text);
        return TRANSPORT_NONSENSE;
    }
    return TRANSPORT_DONE;
}

static bool
process_start(Carrier *carrier, const NodeSetup *setup, GError **error)
{
    Process *process = (Process *)carrier;
    bool spawned;

    g_assert(setup->self == carrier->node && setup->config != NULL);
    if (carrier->program != NULL) {
        process->config.program = carrier->program;
        process->binary = cluster_process_binary(carrier->program,
                                                 process->config.node_binary);
    }
    /* The original runs as long as it is intact, because a program may open
     * its own file by name. A build may replace it during the start. */
    do {
        g_clear_error(error);
        process_kill(carrier);
        process->file = pinned_file_intact(process->binary);
        spawned = spawn(process, error);
    } while (process->file != pinned_file_intact(process->binary));
    return spawned && shake_hands(process, setup, error);
}

static bool
debugged_start(Carrier *carrier, const NodeSetup *setup, GError **error)
{
    Process *process = (Process *)carrier;
    int socket_fd;

    process_kill(carrier);
    if (carrier->program != NULL) {
        g_set_error(error, CARRIER_ERROR, 0, "gdb cannot follow an upgrade");
        return false;
    }
    socket_fd =
        debugger_start_node(process->config.debugger, &process->pid, error);
    if (socket_fd < 0) {
        return false;
    }
    printed_open(&process->printed);
    transport_init(&process->transport, socket_fd);
    return shake_hands(process, setup, error);
}

static unsigned
debugged_step(Carrier *carrier, const Input *inputs, unsigned count,
              Effects *fx, unsigned *done, CarrierDeath *death)
{
    g_assert(count == 1);
    debugger_before_step(((Process *)carrier)->config.debugger, inputs);
    return process_step(carrier, inputs, count, fx, done, death);
}

/* Starts the program with its two descriptors. All other descriptors of the
 * simulator are closed in it. */
static bool
spawn(Process *process, GError **error)
{
    int sockets[2];
    bool spawned;

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sockets) != 0) {
        g_set_error(error, CARRIER_ERROR, 0, "no socket for a node: %s",
                    g_strerror(errno));
        return false;
    }
    sockets[1] = high(sockets[1]);
    printed_open(&process->printed);
    spawned = spawn_with(process, sockets[1], error);
    close(sockets[1]);
    if (!spawned) {
        close(sockets[0]);
        printed_close(&process->printed);
        return false;
    }
    transport_init(&process->transport, sockets[0]);
    process->transport.patience = process_patience;
    process->transport.patience_data = process;
    process->ended = false;
    return true;
}

static bool
spawn_with(Process *process, int socket_fd, GError **error)
{
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    sigset_t none, all;
    char *words[] = {(char *)process->binary, "--simulated", NULL};
    g_auto(GStrv) variables = environment();
    int output = process->printed.fd, reason;

    sigemptyset(&none);
    sigfillset(&all);
    if (process->config.debugger != NULL) {
        sigdelset(&all, SIGINT); /* stays ignored, because it is for gdb */
    }
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes,
                             POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setsigdefault(&attributes, &all);
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null",
                                     O_RDONLY, 0);
    posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&actions, output, STDERR_FILENO);
    posix_spawn_file_actions_adddup2(&actions, socket_fd, 3);
    posix_spawn_file_actions_addclosefrom_np(&actions, 4);
    process->kills = death_cause_kills();
    reason = posix_spawn(&process->pid, process->file, &actions, &attributes,
                         words, variables);
    posix_spawn_file_actions_destroy(&actions);
    posix_spawnattr_destroy(&attributes);
    if (reason == ENOMEM) {
        errno = reason;
        g_error("out of memory"); /* it must not count as the node's crash */
    }
    if (reason != 0) {
        process->pid = 0;
        g_set_error(error, CARRIER_ERROR, 0, "cannot start %s: %s",
                    process->binary, g_strerror(reason));
    }
    return reason == 0;
}

/* Returns only the variables that the loader, the C library and the sanitizers
 * need. Any other could make two runs differ. */
static char **
environment(void)
{
    static const char *const kept[] = {
        "PATH",         "LD_LIBRARY_PATH", "LD_PRELOAD",     "GLIBC_TUNABLES",
        "ASAN_OPTIONS", "LSAN_OPTIONS",    "MALLOC_PERTURB_"};
    g_autofree char *ubsan =
        g_strjoin(":", DEATH_CAUSE_UBSAN, g_getenv("UBSAN_OPTIONS"), NULL);
    char **variables = g_environ_setenv(NULL, "LC_ALL", "C", true);

    variables = g_environ_setenv(variables, "TZ", "UTC", true);
    variables = g_environ_setenv(variables, "UBSAN_OPTIONS", ubsan, true);
    for (size_t i = 0; i < G_N_ELEMENTS(kept); i++) {
        const char *value = g_getenv(kept[i]);

        if (value != NULL) {
            variables = g_environ_setenv(variables, kept[i], value, true);
        }
    }
    return variables;
}

/* Exchanges Hello, Setup and Ready. */
static bool
shake_hands(Process *process, const NodeSetup *setup, GError **error)
{
    Transport *transport = &process->transport;
    ControlHello hello;
    ControlReady ready;
    ControlKind kind;
    Slice message;
    TransportResult result;

    process_watch(process);
    result = transport_receive(transport, &kind, &message);
    if (result == TRANSPORT_DONE &&
        (kind != CONTROL_HELLO ||
         !control_get_hello(message, &hello, &transport->error))) {
        g_strlcpy(transport->error.text, "it does not begin with a hello",
                  sizeof transport->error.text);
        result = TRANSPORT_NONSENSE;
    }
    /* A program may send the NODE_ABI of its headers, and expect it back. */
    if (result == TRANSPORT_DONE &&
        (hello.abi < CONTROL_ABI || hello.abi > NODE_ABI)) {
        g_set_error(error, CARRIER_ERROR, 0,
                    "%s: built for ABI %u, this is ABI %u", process->binary,
                    hello.abi, NODE_ABI);
        process_kill(&process->carrier);
        return false;
    }
    if (result == TRANSPORT_DONE) {
        result = send_setup(process, setup, &hello);
    }
    if (result == TRANSPORT_DONE) {
        result = transport_receive(transport, &kind, &message);
    }
    if (result == TRANSPORT_DONE &&
        (kind != CONTROL_READY ||
         !control_get_ready(message, &ready, &transport->error))) {
        result = TRANSPORT_NONSENSE;
    }
    if (result != TRANSPORT_DONE) {
        return fail(process, result, error);
    }
    if (ready.error[0] != '\0') {
        g_set_error(error, CARRIER_ERROR, 0, "node %u: %s",
                    process->carrier.node, ready.error);
        process_kill(&process->carrier);
        return false;
    }
    process->needs_bye = ready.needs_bye;
    transport->ring_used = ready.ring && transport->ring.memory != NULL;
    if (process->config.placement != NULL) {
        process->placed =
            (Placed){.process = process->pid,
                     .node = setup->self,
                     .ring = transport->ring_used ? &transport->ring : NULL};
        placement_add(process->config.placement, &process->placed);
    }
    return true;
}

static TransportResult
send_setup(Process *process, const NodeSetup *setup, const ControlHello *hello)
{
    Transport *transport = &process->transport;
    uint64_t capabilities = hello->capabilities;
    ControlSetup told = {.abi = hello->abi,
                         .self = setup->self,
                         .node_count = setup->node_count,
                         .config = (char *)setup->config,
                         .buggify = setup->buggify,
                         .program =
                             (char *)pinned_file_copy(process->config.program),
                         .bugs = bugs_mask(),
                         .cpu = process->config.cpu};
    bool ring =
        (capabilities & CONTROL_CAN_RING) != 0 && !process->config.socket_only;
    int fd = ring ? ring_file(RING_SIZE) : -1;
    char *bug_names[BUG_COUNT + 1] = {NULL};
    TransportResult result;

    told.inspect =
        (capabilities & CONTROL_CAN_INSPECT) != 0 && setup->inspector != NULL;
    if ((capabilities & CONTROL_CAN_INPUT) != 0 && setup->input != NULL) {
        told.input = (char *)setup->input->text;
    }
    if ((capabilities & CONTROL_CAN_GROUPS) != 0) {
        told.groups = (NodeGroup *)setup->groups;
        told.group_count = setup->group_count;
    }
    if ((capabilities & CONTROL_CAN_BUG_NAMES) != 0) {
        told.bug_names = bug_names;
        for (int i = 0, count = 0; i < BUG_COUNT; i++) {
            if (bugs_on[i]) {
                bug_names[count++] = (char *)bugs_row(i)->name;
            }
        }
    }
    if (fd >= 0 && ring_map(&transport->ring, fd, RING_SIZE, 0)) {
        told.ring_size = RING_SIZE;
        if (process->config.cpu >= 0) {
            transport->ring.same_core = true; /* as the caller promised */
        }
    }
    process->out.size = 0;
    control_put_setup(&process->out, &told);
    result = transport_send(transport, CONTROL_SETUP, &process->out, true,
                            told.ring_size > 0 ? fd : -1);
    if (fd >= 0) {
        close(fd);
    }
    return result;
}

static bool
fail(Process *process, TransportResult result, GError **error)
{
    CarrierDeath death;

    process_bury(process, result, &death);
    if (process->binary == process->config.node_binary) {
        g_set_error_literal(error, CARRIER_ERROR, 0, death.text);
    } else {
        g_set_error(error, CARRIER_ERROR, 0, "%s: %s", process->binary,
                    death.text);
    }
    return false;
}

static void
process_kill(Carrier *carrier)
{
    Process *process = (Process *)carrier;

    if (process->pid > 0 && process->needs_bye) {
        process_watch(process);
        process_goodbye(process);
    } else if (process->pid > 0) {
        process_end(process);
    }
}

static void
process_free(Carrier *carrier)
{
    Process *process = (Process *)carrier;

    if (process->pid > 0) {
        process_watch(process);
        process_goodbye(process);
    }
    for (unsigned i = 0; i < CARRIER_BATCH_MAX; i++) {
        wire_clear(&process->replies[i]);
    }
    g_free(process->replies);
    g_free(process->last_words);
    wire_clear(&process->out);
    g_free(process);
}

/* Moves a descriptor to a high number, so that it is not in the way of the
 * three that the child uses. */
static int
high(int fd)
{
    int moved = fcntl(fd, F_DUPFD_CLOEXEC, 10);

    if (moved < 0) {
        return fd;
    }
    close(fd);
    return moved;
}

/* Each node has a socket and a file for what it prints. */
static uint64_t
files_needed(NodeId node)
{
    return FILES_OTHERS + 2 * (uint64_t)node;
}

static uint64_t
files_allowed(void)
{
    struct rlimit limit;

    return getrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : UINT64_MAX;
}

const char *
cluster_process_binary(const char *program, const char *node_binary)
{
    return strchr(program, '/') != NULL && !g_str_has_suffix(program, ".so")
               ? program
               : node_binary;
}

Carrier *
cluster_process_new(const CarrierConfig *config, NodeId node, GError **error)
{
    const char *binary =
        cluster_process_binary(config->program, config->node_binary);
    Process *process;

    if (binary == NULL || access(pinned_file_copy(binary), X_OK) != 0) {
        g_set_error(error, CARRIER_ERROR, 0, "cannot execute %s",
                    binary != NULL ? binary : "seedbed-node");
        return NULL;
    }
    if (files_needed(node) > files_allowed()) {
        g_set_error(error, CARRIER_ERROR, 0,
                    "no process for node %u: %" G_GUINT64_FORMAT
                    " files may be open, and it needs number %" G_GUINT64_FORMAT
                    "; see `ulimit -Hn`",
                    node, files_allowed(), files_needed(node));
        return NULL;
    }
    process = g_new0(Process, 1);
    process->debugged =
        config->debugger != NULL && debugger_node(config->debugger) == node;
    process->carrier.ops = process->debugged ? &debugged_ops : &ops;
    process->carrier.node = node;
    process->config = *config;
    /* Only the socket shows that a child of gdb has ended. */
    process->config.socket_only |= process->debugged;
    process->binary = binary;
    process->transport.fd = -1;
    process->transport.received_fd = -1;
    process->replies = g_new0(Wire, CARRIER_BATCH_MAX);
    return &process->carrier;
}
