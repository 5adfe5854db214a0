/* SPDX-License-Identifier: Apache-2.0 */
/* The first messages of control.proto: Hello, Setup and Ready. */
#include "nodes/host/control.h"

#include <stdio.h>

#define VARINT(field)  ((field) << 3 | PACKED_VARINT)
#define FIXED64(field) ((field) << 3 | PACKED_FIXED64)
#define BYTES(field)   ((field) << 3 | PACKED_BYTES)

static void put_group(Wire *out, const NodeGroup *group);
static bool get_groups(Slice message, ControlSetup *setup);
static bool get_group(Slice message, NodeGroup *group);
static bool text_is_line(const uint8_t *data, size_t size);
static bool refuse(ControlError *error, const char *what, const char *why);

void
control_put_hello(Wire *out, const ControlHello *hello)
{
    wire_put_u64(out, 1, hello->abi);
    wire_put_u64(out, 2, hello->capabilities);
}

bool
control_get_hello(Slice message, ControlHello *hello, ControlError *error)
{
    WireReader reader = wire_reader(message.data, message.size);

    *hello = (ControlHello){0};
    while (wire_next(&reader)) {
        switch (reader.field << 3 | reader.type) {
        case VARINT(1):
            hello->abi = (uint32_t)MIN(reader.value, UINT32_MAX);
            break;
        case VARINT(2):
            hello->capabilities = reader.value;
            break;
        default:
            return refuse(error, "hello", "an unknown field");
        }
    }
    return !reader.rest.bad || refuse(error, "hello", "not in the wire format");
}

void
control_put_setup(Wire *out, const ControlSetup *setup)
{
    int64_t cpu = setup->cpu;

    wire_put_u64(out, 1, setup->abi);
    wire_put_u64(out, 2, setup->self);
    wire_put_u64(out, 3, setup->node_count);
    wire_put_text(out, 4, setup->config);
    wire_put_text(out, 5, setup->program);
    wire_put_fixed64(out, 6, setup->bugs);
    wire_put_u64(out, 7, (uint64_t)(cpu * 2) ^ (cpu < 0 ? UINT64_MAX : 0));
    wire_put_u64(out, 8, setup->ring_size);
    wire_put_fixed64(out, 9, setup->buggify);
    for (char **name = setup->bug_names; name != NULL && *name != NULL;
         name++) {
        wire_put_element(out, 10, *name, strlen(*name));
    }
    for (unsigned i = 0; i < setup->group_count; i++) {
        put_group(out, &setup->groups[i]);
    }
    if (setup->input != NULL) {
        wire_put_text(out, 12, setup->input);
    }
    wire_put_u64(out, 13, setup->inspect);
}

static void
put_group(Wire *out, const NodeGroup *group)
{
    size_t mark = wire_begin(out, 11, 0);

    wire_put_text(out, 1, group->name);
    wire_put_u64(out, 2, group->first);
    wire_put_u64(out, 3, group->count);
    wire_put_u64(out, 4, group->clients);
    wire_put_u64(out, 5, group->outside);
    wire_end(out, mark, 0);
}

bool
control_get_setup(Slice message, ControlSetup *setup, ControlError *error)
{
    WireReader reader = wire_reader(message.data, message.size);
    Slice input = {0};
    Slice config = slice_of("", 0);
    Slice program = slice_of("", 0);
    g_autoptr(GPtrArray) bug_names = g_ptr_array_new_with_free_func(g_free);

    *setup = (ControlSetup){0};
    while (wire_next(&reader)) {
        switch (reader.field << 3 | reader.type) {
        case VARINT(1):
            setup->abi = (uint32_t)MIN(reader.value, UINT32_MAX);
            break;
        case VARINT(2):
            setup->self = (NodeId)MIN(reader.value, NODE_ID_SIMULATED_MAX + 1);
            break;
        case VARINT(3):
            setup->node_count =
                (unsigned)MIN(reader.value, NODE_ID_SIMULATED_MAX + 1);
            break;
        case BYTES(4):
            config = slice_of(reader.data, reader.size);
            break;
        case BYTES(5):
            program = slice_of(reader.data, reader.size);
            break;
        case FIXED64(6):
            setup->bugs = reader.value;
            break;
        case VARINT(7):
            setup->cpu =
                (int)(int64_t)(reader.value >> 1 ^ (~(reader.value & 1) + 1));
            break;
        case VARINT(8):
            setup->ring_size = reader.value;
            break;
        case FIXED64(9):
            setup->buggify = reader.value;
            break;
        case BYTES(10):
            if (!text_is_line(reader.data, reader.size)) {
                return refuse(error, "setup", "a bug's name that is no line");
            }
            g_ptr_array_add(bug_names,
                            g_strndup((const char *)reader.data, reader.size));
            break;
        case BYTES(12):
            input = slice_of(reader.data, reader.size);
            break;
        case VARINT(13):
            setup->inspect = reader.value != 0;
            break;
        case BYTES(11):
            break; /* see get_groups() */
        default:
            return refuse(error, "setup", "an unknown field");
        }
    }
    if (reader.rest.bad) {
        return refuse(error, "setup", "not in the wire format");
    }
    if (setup->self < 1 || setup->self > NODE_ID_SIMULATED_MAX ||
        setup->node_count > NODE_ID_SIMULATED_MAX) {
        return refuse(error, "setup", "a node id out of range");
    }
    setup->config = g_strndup((const char *)config.data, config.size);
    setup->program = g_strndup((const char *)program.data, program.size);
    if (bug_names->len > 0) {
        g_ptr_array_add(bug_names, NULL);
        setup->bug_names = g_strdupv((char **)bug_names->pdata);
    }
    if (input.size > 0) {
        setup->input = g_strndup((const char *)input.data, input.size);
    }
    return get_groups(message, setup) ||
           refuse(error, "setup", "an invalid group");
}

/* Adds the groups of @message to @setup. Clears @setup if one is invalid. */
static bool
get_groups(Slice message, ControlSetup *setup)
{
    WireReader reader = wire_reader(message.data, message.size);

    while (wire_next(&reader)) {
        NodeGroup group;

        if (reader.field != 11) {
            continue;
        }
        if (setup->group_count == NODE_ID_SIMULATED_MAX ||
            !get_group(slice_of(reader.data, reader.size), &group)) {
            control_setup_clear(setup);
            return false;
        }
        setup->groups =
            g_renew(NodeGroup, setup->groups, setup->group_count + 1);
        setup->groups[setup->group_count++] = group;
    }
    return true;
}

static bool
get_group(Slice message, NodeGroup *group)
{
    WireReader reader = wire_reader(message.data, message.size);
    Slice name = slice_of("", 0);
    uint64_t values[6] = {0}; /* by field */

    while (wire_next(&reader)) {
        if (reader.field == 1 && reader.type == PACKED_BYTES) {
            name = slice_of(reader.data, reader.size);
        } else if (reader.field > 1 && reader.field < G_N_ELEMENTS(values) &&
                   reader.type == PACKED_VARINT) {
            values[reader.field] = reader.value;
        } else {
            return false;
        }
    }
    if (reader.rest.bad || !text_is_line(name.data, name.size) ||
        values[2] < 1 || values[2] > NODE_ID_SIMULATED_MAX ||
        values[3] > NODE_ID_SIMULATED_MAX + 1 - values[2]) {
        return false;
    }
    *group = (NodeGroup){g_strndup((const char *)name.data, name.size),
                         (NodeId)values[2], (unsigned)values[3], values[4] != 0,
                         values[5] != 0};
    return true;
}

void
control_put_ready(Wire *out, const ControlReady *ready)
{
    wire_put_text(out, 1, ready->error);
    wire_put_u64(out, 2, ready->ring);
    wire_put_u64(out, 3, ready->needs_bye);
}

bool
control_get_ready(Slice message, ControlReady *ready, ControlError *error)
{
    WireReader reader = wire_reader(message.data, message.size);

    *ready = (ControlReady){0};
    while (wire_next(&reader)) {
        switch (reader.field << 3 | reader.type) {
        case BYTES(1):
            if (!text_is_line(reader.data, reader.size)) {
                return refuse(error, "ready", "an error that is no line");
            }
            g_assert(reader.data != NULL);
            reader.size = MIN(reader.size, sizeof ready->error - 1);
            memcpy(ready->error, reader.data, reader.size);
            ready->error[reader.size] = '\0';
            break;
        case VARINT(2):
            ready->ring = reader.value != 0;
            break;
        case VARINT(3):
            ready->needs_bye = reader.value != 0;
            break;
        default:
            return refuse(error, "ready", "an unknown field");
        }
    }
    return !reader.rest.bad || refuse(error, "ready", "not in the wire format");
}

static bool
text_is_line(const uint8_t *data, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (data[i] < 0x20 || data[i] == 0x7f) {
            return false;
        }
    }
    return true;
}

static bool
refuse(ControlError *error, const char *what, const char *why)
{
    snprintf(error->text, sizeof error->text, "%s: %s", what, why);
    return false;
}

void
control_setup_clear(ControlSetup *setup)
{
    g_free(setup->config);
    g_free(setup->program);
    g_strfreev(setup->bug_names);
    for (unsigned i = 0; i < setup->group_count; i++) {
        g_free((char *)setup->groups[i].name);
    }
    g_free(setup->groups);
    g_free(setup->input);
    *setup = (ControlSetup){0};
}
