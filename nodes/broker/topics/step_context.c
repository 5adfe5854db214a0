/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the bytes of effects until they are carried out. */
#include "nodes/broker/topics/step_context.h"

#include <string.h>

void
turn_init(Turn *turn, Token *last_token)
{
    *turn = (Turn){
        .kept = g_ptr_array_new_with_free_func((GDestroyNotify)bytes_unref)};
    turn->last_token = last_token;
}

void
turn_clear(Turn *turn)
{
    g_ptr_array_unref(turn->kept);
}

void
turn_begin(Turn *turn, const Input *input, Effects *fx)
{
    turn->fx = fx;
    turn->now = input->now;
    turn->wall = input->wall;
    turn->thorough = false;
    g_ptr_array_set_size(turn->kept, 0);
}

Slice
turn_keep(Turn *turn, Slice bytes)
{
    if (bytes.size > 0) {
        bytes = slice_keep(bytes);
        g_ptr_array_add(turn->kept, bytes.owner);
    }
    return bytes;
}

const char *
turn_text(Turn *turn, const char *format, ...)
{
    char text[1024];
    va_list arguments;
    size_t size;

    va_start(arguments, format);
    g_vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    size = strlen(text) + 1;
    return memcpy(effects_alloc(turn->fx, size), text, size);
}

void
turn_log(Turn *turn, uint64_t level, const char *line)
{
    effects_probe(turn->fx, PROBE_LOG, &level, 1, slice_text(line));
}
