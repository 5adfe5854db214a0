/* SPDX-License-Identifier: Apache-2.0 */
/* The lines `permit = WHO PERMISSIONS [SCOPE]`, and what they allow. */
#ifndef SEEDBED_LIVE_RULES_H
#define SEEDBED_LIVE_RULES_H

#include <glib.h>
#include <sys/types.h>

#include "nodes/permit.h"

/* Who a client is. All zero is a client without authentication. */
typedef struct LiveCaller {
    char certificate[256]; /* its common name, or empty */
    bool is_unix;          /* the next fields are set */
    uid_t user;
    pid_t process;
    unsigned group_count;
    gid_t groups[]; /* the effective group, then the supplementary ones */
} LiveCaller;

/* In all functions, @rules is NULL if there are none. Then everything is
 * allowed. Release rules with g_ptr_array_unref(). */

/* Adds the rule in @text. On a mistake, returns false and sets @error. */
bool live_rules_add(GPtrArray **rules, const char *text, GError **error);
/* Returns true if the rule at @index lets anyone do everything. */
bool live_rules_allows_all(const GPtrArray *rules, unsigned index);
/* Returns false and sets @error if the rule at @index can never do what it says
 * in the program of @permits. @has_ca: the node has the key tls.ca. */
bool live_rules_can_match(const GPtrArray *rules, unsigned index,
                          const Permits *permits, bool has_ca, GError **error);
bool live_rules_equal(const GPtrArray *a, const GPtrArray *b);
/* Ignores the link and the user of @request. */
bool live_rules_allow(const GPtrArray *rules, const LiveCaller *caller,
                      const PermitRequest *request);
/* Writes what @request needs to permits->refusal. */
void live_rules_explain(const PermitRequest *request, Permits *permits);
/* Returns true if @fresh may allow @caller less than @old, or if only one of
 * them is NULL. */
bool live_rules_narrow(const GPtrArray *old, const GPtrArray *fresh,
                       const LiveCaller *caller);

/* Finds a user or group by its name or number. If there is none, returns false
 * and sets @error. */
bool live_rules_id(const char *name, bool is_group, id_t *id, GError **error);

#endif
