/* SPDX-License-Identifier: Apache-2.0 */
/* The loop of a simulated process: it reads a request, steps the node and
 * answers. The process never outlives its parent and leaves no files behind. */
#include "nodes/host/child.h"

#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <glib.h>

#include "nodes/host/child_setup.h"
#include "nodes/host/fatal.h"
#include "nodes/host/inspector.h"
#include "nodes/host/line_counts.h"
#include "nodes/host/printed.h"
#include "nodes/host/transport.h"

#define CONTROL_FD 3

typedef struct Child {
    Transport transport;
    NodeId self;
    const NodeProgram *program;
    void *node;
    ControlInputs inputs;
    Effects fx;
    Wire out;
    Printed printed;
    NodeInspector *inspector; /* or NULL */
    ControlSetup setup;       /* the node may keep its groups */
} Child;

static bool shake_hands(Child *child, ChildSetup find);
static bool receive_setup(Child *child, ControlSetup *setup);
static void make_node(Child *child, const ControlSetup *setup, ChildSetup find,
                      ControlReady *ready);
static bool serve(Child *child);
static bool answer_request(Child *child);
static void pin(int cpu);
static void report_death(int signal);
static void print(const char *text);

NODE_EXPORT __attribute__((used)) void (*volatile child_step_function)(
    void *node, const Input *input, Effects *fx);

/* The program of child_main(), and the callback of child_run(). */
static const NodeProgram *only_program;
static ChildFind find_by_name;

static const NodeProgram *
find_only(const ControlSetup *setup, char *error, size_t error_size)
{
    (void)setup;
    (void)error;
    (void)error_size;
    return only_program;
}

static const NodeProgram *
find_named(const ControlSetup *setup, char *error, size_t error_size)
{
    return find_by_name(setup->program, setup->bugs, error, error_size);
}

int
child_main(const NodeProgram *program)
{
    only_program = program;
    return child_run_setup(find_only);
}

int
child_run(ChildFind find)
{
    find_by_name = find;
    return child_run_setup(find_named);
}

int
child_run_setup(ChildSetup find)
{
    Child child = {0};
    pid_t parent = getppid();
    int type;
    socklen_t size = sizeof type;
    bool served;

    if (getsockopt(CONTROL_FD, SOL_SOCKET, SO_TYPE, &type, &size) != 0 ||
        type != SOCK_SEQPACKET) {
        fprintf(
            stderr,
            "seedbed-node: --simulated: found no seedbed on descriptor 3, "
            "expected to be started by `seedbed run --isolation process`\n");
        return 2;
    }
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent) {
        return 0;
    }
    fatal_install(report_death);
    g_set_print_handler(print);
    g_set_printerr_handler(print);
    signal(SIGPIPE, SIG_IGN);
    transport_init(&child.transport, CONTROL_FD);
    effects_init(&child.fx);
    printed_adopt(&child.printed);
    served = shake_hands(&child, find) && serve(&child);
    if (child.node != NULL) {
        child.program->free(child.node);
    }
    inspector_free(child.inspector);
    control_inputs_clear(&child.inputs);
    effects_clear(&child.fx);
    wire_clear(&child.out);
    transport_clear(&child.transport);
    control_setup_clear(&child.setup);
    return served ? 0 : 1;
}

/* Exchanges Hello, Setup and Ready. */
static bool
shake_hands(Child *child, ChildSetup find)
{
    ControlHello hello = {.abi = CONTROL_ABI,
                          .capabilities =
                              CONTROL_CAN_RING | CONTROL_CAN_BUG_NAMES |
                              CONTROL_CAN_GROUPS | CONTROL_CAN_INPUT |
                              CONTROL_CAN_INSPECT};
    ControlReady ready = {0};
    ControlSetup *setup = &child->setup;
    bool said;
    int fd;

    control_put_hello(&child->out, &hello);
    if (transport_send(&child->transport, CONTROL_HELLO, &child->out, true,
                       -1) != TRANSPORT_DONE ||
        !receive_setup(child, setup)) {
        return false;
    }
    pin(setup->cpu);
    make_node(child, setup, find, &ready);
    fd = child->transport.received_fd;
    ready.ring =
        fd >= 0 && setup->ring_size <= RING_SIZE_MAX &&
        ring_map(&child->transport.ring, fd, (uint32_t)setup->ring_size, 1);
    ready.needs_bye = line_counts_exist();
    child->out.size = 0;
    control_put_ready(&child->out, &ready);
    said = transport_send(&child->transport, CONTROL_READY, &child->out, true,
                          -1) == TRANSPORT_DONE;
    child->transport.ring_used = ready.ring;
    return said && ready.error[0] == '\0';
}

static bool
receive_setup(Child *child, ControlSetup *setup)
{
    ControlError error;
    ControlKind kind;
    Slice message;

    if (transport_receive(&child->transport, &kind, &message) !=
            TRANSPORT_DONE ||
        kind != CONTROL_SETUP) {
        return false;
    }
    if (!control_get_setup(message, setup, &error)) {
        fprintf(stderr, "%s\n", error.text);
        return false;
    }
    return true;
}

static void
make_node(Child *child, const ControlSetup *setup, ChildSetup find,
          ControlReady *ready)
{
    NodeInput input = {.text = setup->input};
    NodeSetup told = {.self = setup->self,
                      .node_count = setup->node_count,
                      .config = setup->config,
                      .buggify = setup->buggify,
                      .input = input.text != NULL ? &input : NULL,
                      .groups = setup->groups,
                      .group_count = setup->group_count};

    if (setup->abi != CONTROL_ABI) {
        snprintf(ready->error, sizeof ready->error,
                 "the program has ABI %u, the simulator %u", CONTROL_ABI,
                 setup->abi);
        return;
    }
    child->self = setup->self;
    told.inspector = child->inspector = setup->inspect ? inspector_new() : NULL;
    child->program = find(setup, ready->error, sizeof ready->error);
    if (child->program == NULL) {
        return;
    }
    child_step_function = child->program->step;
    free(printed_text(&child->printed)); /* printed during loading */
    child->node =
        child->program->make(&told, ready->error, sizeof ready->error);
    if (child->node == NULL && ready->error[0] == '\0') {
        snprintf(ready->error, sizeof ready->error,
                 "%s refused its configuration", child->program->name);
    } else if (child->node != NULL) {
        ready->error[0] = '\0';
    }
}

/* Returns true if the simulator ended the conversation or went away. */
static bool
serve(Child *child)
{
    while (true) {
        ControlError error;
        ControlKind kind;
        Slice message;
        TransportResult result =
            transport_receive(&child->transport, &kind, &message);

        if (result == TRANSPORT_CLOSED) {
            return true;
        }
        if (result != TRANSPORT_DONE) {
            fprintf(stderr, "%s\n", child->transport.error.text);
            return false;
        }
        if (kind == CONTROL_BYE) {
            return true;
        }
        if (kind != CONTROL_STEP_REQUEST ||
            !control_get_request(message, &child->inputs, &error)) {
            fprintf(stderr, "not a step request\n");
            return false;
        }
        if (!answer_request(child)) {
            return true;
        }
    }
}

/* Sends the effects of each input as soon as they are known. So the simulator
 * has them even if a later input kills this process. */
static bool
answer_request(Child *child)
{
    const ControlInputs *inputs = &child->inputs;
    SimTime due = SIM_NEVER;
    bool more = true;

    for (unsigned i = 0; more; i++) {
        errno = 0; /* for fatal_lacks_memory() */
        child->program->step(child->node, &inputs->items[i], &child->fx);
        if (child->inspector != NULL) {
            inspector_take(child->inspector, &child->fx);
        }
        printed_take(&child->printed, &child->fx);
        more = i + 1 < inputs->count &&
               control_may_go_on(&child->fx, child->self, &inputs->items[i + 1],
                                 &due);
        child->out.size = 0;
        control_put_effects(&child->out, &child->fx);
        control_put_more(&child->out, more);
        effects_reset(&child->fx);
        if (transport_send(&child->transport, CONTROL_STEP_REPLY, &child->out,
                           !more, -1) != TRANSPORT_DONE) {
            return false;
        }
    }
    return true;
}

/* An error is ignored: without pinning, everything works, only slower. */
static void
pin(int cpu)
{
    cpu_set_t set;

    if (cpu >= 0 && cpu < CPU_SETSIZE) {
        CPU_ZERO(&set);
        CPU_SET((size_t)cpu, &set);
        sched_setaffinity(0, sizeof set, &set);
    }
}

/* GLib's own handlers convert the text. That would change errno between a
 * failed allocation and the end of its g_assert(). */
static void
print(const char *text)
{
    fputs(text, stderr);
}

/* Writes to stderr, which the simulator reads. */
static void
report_death(int signal)
{
    static const char mark[] = "--- died\n";

    (void)signal;
    if (write(STDERR_FILENO, mark, sizeof mark - 1) > 0) {
        fatal_describe(STDERR_FILENO);
    }
}
