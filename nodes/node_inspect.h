/* SPDX-License-Identifier: Apache-2.0 */
/* Shows the state of a node on the page of a failed run, and in `seedbed replay
 * --until`. Write a function that names the fields, and register it in make():
 *
 *     static void
 *     inspect(const void *data, NodeInspector *out)
 *     {
 *         const Server *server = data;
 *
 *         inspect_field(out, "view", "%u", server->view);
 *         inspect_time(out, "lease ends", server->lease);
 *         for (NodeId id = 1; id <= server->node_count; id++) {
 *             inspect_row(out, "peer", id, "acked %u", server->acked[id]);
 *         }
 *     }
 *
 *     inspect_add(setup, inspect, server);
 *
 * The simulator calls the function after each step, but only while it repeats a
 * run for one of those two purposes. The function must change nothing. */
#ifndef SEEDBED_NODE_INSPECT_H
#define SEEDBED_NODE_INSPECT_H

#include <stdarg.h>
#include <stdio.h>

#include "nodes/node.h"

#ifdef __cplusplus
extern "C" {
#endif

/* Longer names and values are cut, and further bytes of a node are left out. */
#define INSPECT_NAME_MAX  120u
#define INSPECT_VALUE_MAX 400u
#define INSPECT_SIZE_MAX  (64u * 1024)

#if defined(__GNUC__)
#define INSPECT_PRINTF(at) __attribute__((format(printf, at, (at) + 1)))
#else
#define INSPECT_PRINTF(at)
#endif

typedef struct NodeInspector NodeInspector;
typedef void InspectFunction(const void *data, NodeInspector *out);

/* The host fills this in. Use the functions below. */
struct NodeInspector {
    void (*add)(NodeInspector *out, InspectFunction *function,
                const void *data);
    void (*put)(NodeInspector *out, const char *table, const char *name,
                const char *format, va_list values);
};

/* Call it in make(), once for each of at most 64 parts. @data must stay valid
 * until the node is freed. */
static inline void
inspect_add(const NodeSetup *setup, InspectFunction *function, const void *data)
{
    if (setup->inspector != NULL) {
        setup->inspector->add(setup->inspector, function, data);
    }
}

/* Shows a value. A field that is left out in a later step has ended. A name
 * that comes twice gets the ending "(again)". */
static inline void INSPECT_PRINTF(3)
    inspect_field(NodeInspector *out, const char *name, const char *format, ...)
{
    va_list values;

    va_start(values, format);
    out->put(out, NULL, name, format, values);
    va_end(values);
}

/* Shows the row @key of @table, such as "session 7". Use the words of your
 * messages and facts, so that a search finds them together. */
static inline void INSPECT_PRINTF(4)
    inspect_row(NodeInspector *out, const char *table, uint64_t key,
                const char *format, ...)
{
    char name[24];
    va_list values;

    (void)snprintf(name, sizeof name, "%llu", (unsigned long long)key);
    va_start(values, format);
    out->put(out, table, name, format, values);
    va_end(values);
}

/* Like inspect_row(), for a table whose keys are texts. */
static inline void INSPECT_PRINTF(4)
    inspect_named_row(NodeInspector *out, const char *table, const char *key,
                      const char *format, ...)
{
    va_list values;

    va_start(values, format);
    out->put(out, table, key, format, values);
    va_end(values);
}

/* Shows a point in time of the node's monotonic clock (Input.now). The page has
 * that clock beside it. */
static inline void
inspect_time(NodeInspector *out, const char *name, SimTime at)
{
    if (at == SIM_NEVER) {
        inspect_field(out, name, "never");
    } else {
        inspect_field(out, name, "%.6f s", (double)at / 1e9);
    }
}

#ifdef __cplusplus
}
#endif

#endif
