/* SPDX-License-Identifier: Apache-2.0 */
/* gdb is the parent of the node's process. It starts each one through
 * debugger_wrapper(), which announces it on a socket that gdb has inherited.
 *
 * The simulator gives orders to gdb by sending signals to the node. gdb catches
 * them before the node sees them, and runs their commands. This needs no
 * Python in gdb, and no help from the node's program. */
#include "sim/carriers/debugger.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "nodes/host/transport.h"
#include "sim/util/build_id.h"
#include "sim/util/scratch.h"

#define SIGNAL_RESTART 60
#define SIGNAL_STOP    61
/* Descriptors of gdb. The wrapper puts the node's socket at the first. */
#define CHANNEL_FD  3
#define COMMANDS_FD 4
/* The variable of nodes/host/child_setup.h. */
#define STEP_VARIABLE "child_step_function"

struct Debugger {
    NodeId node;
    uint64_t input;
    pid_t gdb;
    Transport channel; /* brings the socket of each new process */
    /* The node's latest process. A second descriptor of its socket keeps it
     * waiting while the node is down, so that gdb does not see it exit. */
    pid_t process;
    int socket; /* -1: there is none */
    void (*on_interrupt)(int signal);
    char *core_folder; /* NULL: gdb runs the node */
    /* The Linux program that gdb attaches to, or NULL; and a file for gdb's
     * first commands, which is empty until then. */
    char *attached;
    int commands;
};

static bool spawn_gdb(Debugger *debugger, const DebuggerConfig *config,
                      int channel, GError **error);
static void add(const char **words, const char *const *more);
static int write_commands(const DebuggerConfig *config, bool knows_step);
static void end_with_parent(void *unused);
static void order(const Debugger *debugger, int signal);

Debugger *
debugger_new(const DebuggerConfig *config, GError **error)
{
    g_autoptr(Debugger) debugger = g_new0(Debugger, 1);
    int ends[2] = {-1, -1};
    bool good =
        socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) == 0;

    g_assert(config->node != 0);
    if (!good) {
        g_set_error(error, CARRIER_ERROR, 0, "no socket for gdb: %s",
                    g_strerror(errno));
    }
    debugger->node = config->node;
    debugger->input = config->input;
    debugger->socket = -1;
    transport_init(&debugger->channel, ends[0]);
    if (good) {
        good = spawn_gdb(debugger, config, ends[1], error);
        close(ends[1]);
    }
    debugger->on_interrupt = signal(SIGINT, SIG_IGN);
    return good ? g_steal_pointer(&debugger) : NULL;
}

/* gdb cannot load a script, but it follows a shell that executes one. */
static bool
spawn_gdb(Debugger *debugger, const DebuggerConfig *config, int channel,
          GError **error)
{
    const char *words[16] = {"gdb", "-q", "-x",
                             ("/proc/self/fd/" G_STRINGIFY(COMMANDS_FD))};
    g_autofree char *bytes = NULL;
    gsize size = 0;
    int given[] = {channel, -1}, wanted[] = {CHANNEL_FD, COMMANDS_FD};
    bool elf, spawned;

    if (!g_file_get_contents(config->binary, &bytes, &size, error)) {
        return false;
    }
    elf = size >= SELFMAG && memcmp(bytes, ELFMAG, SELFMAG) == 0;
    given[1] =
        write_commands(config, elf && memmem(bytes, size, STEP_VARIABLE,
                                             sizeof STEP_VARIABLE) != NULL);
    if (config->run) {
        add(words, (const char *[]){"-ex", "run", "-ex", "backtrace", NULL});
    }
    add(words, (const char *[]){"--args", NULL});
    if (!elf) {
        add(words,
            (const char *[]){"/bin/sh", "-c", "exec \"$0\" \"$@\"", NULL});
    }
    add(words, (const char *[]){config->binary, "--simulated", NULL});
    spawned = g_spawn_async_with_pipes_and_fds(
        NULL, words, NULL,
        G_SPAWN_SEARCH_PATH | G_SPAWN_DO_NOT_REAP_CHILD |
            G_SPAWN_CHILD_INHERITS_STDIN,
        end_with_parent, NULL, -1, -1, -1, given, wanted, G_N_ELEMENTS(given),
        &debugger->gdb, NULL, NULL, NULL, error);
    close(given[1]);
    return spawned;
}

/* Both lists end with NULL, and @words has room for @more. */
static void
add(const char **words, const char *const *more)
{
    while (*words != NULL) {
        words++;
    }
    while (*more != NULL) {
        *words++ = *more++;
    }
}

/* Returns a file with gdb's first commands. A shared object is not loaded yet
 * when the user sets breakpoints. `step` leaves the prologue of the function,
 * before which its arguments cannot be read; with step-mode, it stays in a
 * function without line numbers. */
static int
write_commands(const DebuggerConfig *config, bool knows_step)
{
    int file = memfd_create("gdb", MFD_CLOEXEC);

    g_assert(file >= 0);
    dprintf(file,
            "set breakpoint pending on\n"
            "set startup-with-shell on\n"
            "set exec-wrapper /proc/%d/exe " DEBUGGER_WRAPPER "\n"
            "handle SIG%d SIG%d nopass\n"
            "catch signal SIG%d\n"
            "commands\n"
            "silent\n"
            "echo [node %u restarts]\\n\n"
            "run\n"
            "end\n",
            (int)getpid(), SIGNAL_RESTART, SIGNAL_STOP, SIGNAL_RESTART,
            config->node);
    if (config->input == DEBUGGER_NO_INPUT) {
        return file;
    }
    dprintf(file, "catch signal SIG%d\ncommands\n%send\n", SIGNAL_STOP,
            knows_step
                ? "silent\n"
                  "tbreak **(void **)&" STEP_VARIABLE "\n"
                  "commands\n"
                  "silent\n"
                  "echo [the step begins]\\n\n"
                  "with step-mode on -- step\n"
                  "end\n"
                  "continue\n"
                : "echo [the next input of the node begins the step]\\n\n");
    return file;
}

static void
end_with_parent(void *unused)
{
    (void)unused;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
}

bool
debugger_wait(Debugger *debugger)
{
    ssize_t size;
    char byte;

    do {
        size = recv(debugger->channel.fd, &byte, 1, MSG_PEEK);
    } while (size < 0 && errno == EINTR);
    while (size <= 0 && waitpid(debugger->gdb, NULL, 0) < 0 && errno == EINTR) {
    }
    debugger->gdb = size > 0 ? debugger->gdb : 0;
    return size > 0;
}

Debugger *
debugger_new_for_core(NodeId host, uint64_t input, GError **error)
{
    Debugger *debugger = g_new(Debugger, 1);

    *debugger = (Debugger){.node = host,
                           .input = input,
                           .on_interrupt = signal(SIGINT, SIG_IGN),
                           .core_folder = scratch_new(error)};
    signal(SIGINT, debugger->on_interrupt);
    transport_init(&debugger->channel, -1);
    if (debugger->core_folder == NULL) {
        g_clear_pointer(&debugger, debugger_free);
    }
    return debugger;
}

const char *
debugger_core_folder(const Debugger *debugger, NodeId host, const Input *input)
{
    return debugger != NULL && debugger->node == host &&
                   debugger->input == input->dice.counter
               ? debugger->core_folder
               : NULL;
}

/* gdb reads its commands when it gets a line, and answers with one. */
bool
debugger_attach(Debugger *debugger, const char *process, GError **error)
{
    const char *words[] = {
        "gdb", "-q",
        "-ex", ("shell read line <&" G_STRINGIFY(CHANNEL_FD)),
        "-x",  ("/proc/self/fd/" G_STRINGIFY(COMMANDS_FD)),
        "-ex", ("shell echo >&" G_STRINGIFY(CHANNEL_FD)),
        NULL};
    int ends[2] = {-1, -1};
    bool good;

    g_assert(debugger->core_folder != NULL && debugger->gdb == 0);
    debugger->attached = g_strdup(process);
    debugger->commands = memfd_create("gdb", MFD_CLOEXEC);
    socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends);
    g_assert(debugger->commands >= 0 && ends[0] >= 0);
    debugger->channel.fd = ends[0];
    good = g_spawn_async_with_pipes_and_fds(
        NULL, words, NULL,
        G_SPAWN_SEARCH_PATH | G_SPAWN_DO_NOT_REAP_CHILD |
            G_SPAWN_CHILD_INHERITS_STDIN,
        end_with_parent, NULL, -1, -1, -1, (int[]){ends[1], debugger->commands},
        (int[]){CHANNEL_FD, COMMANDS_FD}, 2, &debugger->gdb, NULL, NULL, NULL,
        error);
    close(ends[1]);
    signal(SIGINT, SIG_IGN);
    return good;
}

const char *
debugger_attaches_to(const Debugger *debugger, pid_t *gdb)
{
    if (debugger == NULL || debugger->attached == NULL) {
        return NULL;
    }
    *gdb = debugger->gdb;
    return debugger->attached;
}

/* The kernel lives on signals, so gdb must pass them. That includes SIGTRAP, if
 * gdb sees a breakpoint or the trap flag: it hides its own. It has then moved
 * back to the breakpoint. The kernel's symbols are dropped, because they have
 * names such as `run` and `memcpy`. */
static const char after_attach[] =
    "symbol-file\n"
    "handle SIGSYS SIGILL SIGSEGV SIGBUS SIGFPE SIGPROF nostop noprint pass\n"
    "catch signal SIGTRAP\n"
    "condition $bpnum $_siginfo.si_code == 128 ? *(char *)$rip == -52 : "
    "(int)$eflags & 256\n"
    "commands\n"
    "silent\n"
    "set $rip = (long)$rip + ($_siginfo.si_code == 128)\n"
    "signal SIGTRAP\n"
    "end\n";

void
debugger_look(const Debugger *debugger, pid_t pid,
              void (*list_symbols)(pid_t pid, int file))
{
    char line = '\n';

    g_assert(debugger->attached != NULL);
    dprintf(debugger->commands,
            "set libthread-db-search-path /none\nattach %d\n%s", (int)pid,
            after_attach);
    list_symbols(pid, debugger->commands);
    dprintf(debugger->commands,
            "echo [attached to %s: set breakpoints, then type "
            "`continue`]\\n\n",
            debugger->attached);
    if (send(debugger->channel.fd, &line, 1, MSG_NOSIGNAL) == 1) {
        (void)TEMP_FAILURE_RETRY(recv(debugger->channel.fd, &line, 1, 0));
    }
}

static bool
wait_for_attached(Debugger *debugger, GError **error)
{
    if (lseek(debugger->commands, 0, SEEK_END) == 0) {
        g_set_error(error, CARRIER_ERROR, 0,
                    "--attach: found no process '%s' at that time, expected a "
                    "number or a name that `--exec %u -- ps -e` shows",
                    debugger->attached, debugger->node);
        kill(debugger->gdb, SIGKILL);
        return false;
    }
    (void)TEMP_FAILURE_RETRY(waitpid(debugger->gdb, NULL, 0));
    debugger->gdb = 0;
    return true;
}

/* With the kernel's symbols, gdb can unwind a thread that reads a clock. */
bool
debugger_show_core(Debugger *debugger, GError **error)
{
    const char *folder = debugger->core_folder;
    g_autofree char *core = g_build_filename(folder, "core", NULL);
    g_autofree char *program = g_build_filename(folder, "program", NULL);
    g_autofree char *quoted = g_shell_quote(build_id_kernel() ?: "");
    g_autofree char *root = g_build_filename(folder, DEBUGGER_CORE_ROOT, NULL);
    /* This machine's libraries must not stand in for those of an image. */
    g_autofree char *sysroot =
        g_strconcat("set sysroot ", access(root, R_OK) == 0 ? root : "", NULL);
    g_autofree char *libraries =
        g_strconcat("set solib-search-path ", folder, ":", root, NULL);
    g_autofree char *symbols =
        g_strconcat("with confirm off -- add-symbol-file ", quoted, NULL);
    const char *words[] = {"gdb",     "-q",  "-iex",  sysroot, "-iex",
                           libraries, "-ex", symbols, "-ex",   "backtrace",
                           program,   core,  NULL};

    if (debugger->attached != NULL) {
        return wait_for_attached(debugger, error);
    }
    if (access(core, R_OK) != 0) {
        g_set_error(error, CARRIER_ERROR, 0,
                    "--gdb: found no process to show; expected an earlier "
                    "--until, another node, or more room in $TMPDIR");
        return false;
    }
    signal(SIGINT, SIG_IGN);
    return g_spawn_sync(NULL, (char **)words, NULL,
                        G_SPAWN_SEARCH_PATH | G_SPAWN_CHILD_INHERITS_STDIN,
                        end_with_parent, NULL, NULL, NULL, NULL, error);
}

/* SIGTERM lets gdb restore the terminal. */
void
debugger_free(Debugger *debugger)
{
    transport_clear(&debugger->channel); /* gdb may wait for it */
    if (debugger->gdb > 0) {
        kill(debugger->gdb, SIGTERM);
        while (waitpid(debugger->gdb, NULL, 0) < 0 && errno == EINTR) {
        }
    }
    signal(SIGINT, debugger->on_interrupt);
    scratch_free(debugger->core_folder);
    if (debugger->attached != NULL) {
        close(debugger->commands);
        g_free(debugger->attached);
    }
    g_free(debugger);
}

NodeId
debugger_node(const Debugger *debugger)
{
    return debugger->node;
}

int
debugger_start_node(Debugger *debugger, pid_t *pid, GError **error)
{
    Transport *channel = &debugger->channel;
    struct ucred peer;
    socklen_t size = sizeof peer;
    ControlKind kind;
    Slice message;

    order(debugger, SIGNAL_RESTART);
    if (transport_receive(channel, &kind, &message) != TRANSPORT_DONE ||
        getsockopt(channel->received_fd, SOL_SOCKET, SO_PEERCRED, &peer,
                   &size) != 0) {
        g_set_error(error, CARRIER_ERROR, 0, "gdb has ended");
        return -1;
    }
    /* The channel closes the earlier socket when it receives this one. */
    debugger->socket = channel->received_fd;
    *pid = debugger->process = peer.pid;
    return fcntl(debugger->socket, F_DUPFD_CLOEXEC, 0);
}

void
debugger_before_step(Debugger *debugger, const Input *input)
{
    if (input->dice.counter == debugger->input) {
        order(debugger, SIGNAL_STOP);
    }
}

/* If the socket is closed, the process has ended and its id may be that of
 * another one. */
static void
order(const Debugger *debugger, int signal)
{
    struct pollfd closed = {.fd = debugger->socket};

    if (debugger->socket >= 0 && poll(&closed, 1, 0) == 0) {
        kill(debugger->process, signal);
    }
}

int
debugger_wrapper(char **words)
{
    Transport channel;
    Wire nothing = {0};
    int ends[2];

    transport_init(&channel, CHANNEL_FD);
    close(COMMANDS_FD);
    end_with_parent(NULL);
    signal(SIGXFSZ, SIG_DFL);
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) == 0 &&
        transport_send(&channel, CONTROL_HELLO, &nothing, true, ends[0]) ==
            TRANSPORT_DONE &&
        dup2(ends[1], CHANNEL_FD) == CHANNEL_FD) {
        execv(words[0], words);
    }
    fprintf(stderr, "seedbed: cannot start %s under gdb: %s\n", words[0],
            g_strerror(errno));
    return 254;
}
