/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the configuration of a node program, NodeSetup.config: lines such as
 * "timeout=150 ms". You describe the keys in a table. Empty lines and lines
 * that begin with '#' are skipped.
 *
 *     uint64_t batch = 64;
 *     const ConfigKey keys[] = {
 *         {"batch", CONFIG_COUNT, &batch, 1, 1000, "entries a message"},
 *     };
 *
 *     if (!config_parse(setup->config, keys, 1, error, error_size)) {
 *         return NULL;
 *     }
 *
 * Inside the source tree, <config.h> is another file: the one that ./configure
 * writes. */
#ifndef SEEDBED_NODES_CONFIG_H
#define SEEDBED_NODES_CONFIG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef enum ConfigKind {
    CONFIG_COUNT,    /* uint64_t: "64" */
    CONFIG_SWITCH,   /* bool: on, true, yes, or off, false, no */
    CONFIG_DURATION, /* uint64_t, nanoseconds: "150 ms" */
    CONFIG_RANGE,    /* QuantityRange, nanoseconds: "150..300 ms" */
    CONFIG_SIZE,     /* uint64_t, bytes: "64 KiB" */
    CONFIG_CHOICE,   /* ConfigChoice: one of its names */
    CONFIG_NODES,    /* NodeSet of node_set.h: "3 5", "3,5" or "none" */
    CONFIG_FRACTION, /* uint64_t, parts per billion: "80%" */
    CONFIG_TEXT,     /* char[max + 1] */
} ConfigKind;

typedef struct ConfigChoice {
    const char *const *names; /* ended by NULL */
    uint64_t chosen;          /* the place of a name, from 0 */
} ConfigChoice;

typedef struct ConfigKey {
    const char *name;
    ConfigKind kind;
    void *target;      /* a variable of the kind's type, set to the default */
    uint64_t min, max; /* the least and greatest value; not for a switch, a
                          choice or nodes */
    const char *about; /* one line for manuals */
} ConfigKey;

/* Stores the values in @text in the targets of @keys, at most 64 keys. Returns
 * false and writes one line "key: what is wrong" to @error if a key is unknown,
 * occurs twice or has a bad value. Some targets may have changed then. */
bool config_parse(const char *text, const ConfigKey *keys, unsigned key_count,
                  char *error, size_t error_size);

struct _GString; /* NOLINT: GLib's name. This header does not need GLib. */

/* The same for a node with several protocols: lines with unknown keys are
 * appended to @rest, unless that is NULL. */
bool config_take(const char *text, const ConfigKey *keys, unsigned key_count,
                 struct _GString *rest, char *error, size_t error_size);
/* For new settings of a running node. @keys and @fresh are the same table with
 * different targets. Copies each value of @fresh that differs and @may_change.
 * Adds to @counts how many have changed and how many were kept, and appends the
 * names of the kept ones to @kept, as PROBE_CONFIG needs them. */
void config_change(const ConfigKey *keys, const ConfigKey *fresh,
                   unsigned key_count, bool (*may_change)(const char *name),
                   uint64_t counts[2], struct _GString *kept);

#ifdef __cplusplus
}
#endif

#endif
