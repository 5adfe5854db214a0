/* SPDX-License-Identifier: Apache-2.0 */
/* A node program in two builds, which differ in BUILD. Each start prints that
 * number and how many files it finds, and adds a file. */
#include <stdio.h>
#include <stdlib.h>

#include "nodes/effects.h"

#ifndef BUILD
#define BUILD 1
#endif

static void
step(void *node, const Input *input, Effects *fx)
{
    char *name = node;

    if (input->kind == INPUT_START) {
        Slice byte = slice_text("x");

        printf("version %d finds %u\n", BUILD, input->start.file_count);
        snprintf(name, 16, "%u", input->start.file_count);
        effects_write(fx, name, 0, &byte, 1);
        effects_sync(fx, 1, (const char *[]){name}, 1);
    } else if (input->kind == INPUT_STOP) {
        effects_halt(fx, "stopped");
    }
}

static void *
make(const NodeSetup *setup, char *error, size_t error_size)
{
    (void)setup;
    (void)error;
    (void)error_size;
    return malloc(16);
}

NODE_EXPORT const NodeProgram *
seedbed_node_program(void)
{
    static const NodeProgram program = {NODE_ABI, "versions", "counts starts",
                                        make,     step,       free};

    return &program;
}
