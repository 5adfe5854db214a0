/* SPDX-License-Identifier: Apache-2.0 */
/* Calls node programs directly: the default, and the fastest way. If a program
 * crashes, the engine's process ends, and crash_box.c finds out why. */
#include "sim/carriers/carrier.h"

#include <string.h>

#include "nodes/host/control.h"
#include "nodes/host/programs.h"
#include "sim/carriers/crash_box.h"
#include "sim/carriers/diversion.h"
#include "sim/util/pinned_file.h"

typedef struct Inline {
    Carrier carrier;
    const NodeProgram *program;
    void *instance; /* NULL: not running */
    char *printed;  /* output of the step that killed it */
    size_t input_size;
} Inline;

static bool inline_start(Carrier *carrier, const NodeSetup *setup,
                         GError **error);
static unsigned inline_step(Carrier *carrier, const Input *inputs,
                            unsigned count, Effects *fx, unsigned *done,
                            CarrierDeath *death);
static void inline_kill(Carrier *carrier);
static void inline_free(Carrier *carrier);

static const CarrierOps ops = {"inline",    false,       inline_start,
                               inline_step, inline_kill, inline_free};

/* Takes one input at a time: a call is cheap, and the effects of a step may
 * point into buffers of the node that its next step changes. */
static unsigned
inline_step(Carrier *carrier, const Input *inputs, unsigned count, Effects *fx,
            unsigned *done, CarrierDeath *death)
{
    Inline *self = (Inline *)carrier;
    ControlError error;

    g_assert(count >= 1 && self->instance != NULL);
    effects_reset(&fx[0]);
    crash_box_enter(carrier->node, &inputs[0]);
    self->program->step(self->instance, &inputs[0], &fx[0]);
    crash_box_leave();
    if (G_UNLIKELY(!control_effects_ok(&fx[0], &error))) {
        memset(death, 0, sizeof *death);
        death->died = true;
        death->nonsense = true;
        g_strlcpy(death->text, error.text, sizeof death->text);
        g_free(self->printed);
        death->printed = self->printed = diversion_text();
        inline_kill(carrier);
        effects_reset(&fx[0]);
        *done = 0;
        return 0;
    }
    diversion_take(&fx[0]);
    *done = 1;
    return 1;
}

static bool
inline_start(Carrier *carrier, const NodeSetup *setup, GError **error)
{
    Inline *self = (Inline *)carrier;
    char text[256] = "";

    g_assert(setup->self == carrier->node && setup->config != NULL);
    inline_kill(carrier);
    if (carrier->program != NULL) {
        const NodeProgram *program = programs_find(
            pinned_file_copy(carrier->program), text, sizeof text);

        if (program == NULL) {
            g_set_error_literal(error, CARRIER_ERROR, 0, text);
            return false;
        }
        self->program = program;
    }
    self->input_size = setup->input != NULL ? strlen(setup->input->text) : 0;
    crash_box_call_with(CRASH_MAKE, carrier->node, self->input_size);
    self->instance = self->program->make(setup, text, sizeof text);
    crash_box_called();
    if (self->instance == NULL) {
        const NodeGroup *group =
            node_group_of(setup->groups, setup->group_count, carrier->node);

        g_set_error(error, CARRIER_ERROR, 0, "%s %u: %s",
                    group != NULL && group->clients ? "client" : "node",
                    carrier->node,
                    text[0] != '\0' ? text : "refused its configuration");
    }
    return self->instance != NULL;
}

static void
inline_kill(Carrier *carrier)
{
    Inline *self = (Inline *)carrier;

    if (self->instance != NULL) {
        crash_box_call_with(CRASH_FREE, carrier->node, self->input_size);
        self->program->free(self->instance);
        crash_box_called();
        self->instance = NULL;
    }
}

static void
inline_free(Carrier *carrier)
{
    inline_kill(carrier);
    g_free(((Inline *)carrier)->printed);
    g_free(carrier);
}

Carrier *
cluster_inline_new(const CarrierConfig *config, NodeId node, GError **error)
{
    char text[256] = "";
    const NodeProgram *program =
        programs_find(pinned_file_copy(config->program), text, sizeof text);

    if (program == NULL) {
        g_set_error_literal(error, CARRIER_ERROR, 0, text);
        return NULL;
    }
    return cluster_inline_program(program, node);
}

Carrier *
cluster_inline_program(const NodeProgram *program, NodeId node)
{
    Inline *self = g_new0(Inline, 1);

    self->carrier.ops = &ops;
    self->carrier.node = node;
    self->program = program;
    return &self->carrier;
}
