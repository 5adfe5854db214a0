/* SPDX-License-Identifier: Apache-2.0 */
/* A client is identified at its first request that needs it. */
#include "nodes/live/network/live_permits.h"

#include <pwd.h>
#include <stdio.h>

#include "nodes/hash.h"
#include "nodes/live/network/live_network_private.h"
#include "nodes/live/util/live_log.h"
#include "nodes/probes.h"

/* A client gets this many limited audit lines at once, and then one a second.
 */
#define LINES_BURST 100
/* The most bytes of a key or topic in an audit line. */
#define NAME_SHOWN 200u

static const LiveCaller nobody;

/* Returns NULL unless @link is the stream of a connected client. */
static LiveConnection *
client_at(const LivePermits *permits, LinkId link)
{
    LiveConnection *conn = link_peer(link) <= NODE_ID_MAX
                               ? permits->net->clients[link_peer(link)]
                               : NULL;

    return conn != NULL && conn->tag == link ? conn : NULL;
}

static const LiveCaller *
identify(LiveConnection *conn)
{
    if (conn == NULL) {
        return &nobody;
    }
    if (conn->caller == NULL && conn->uv.handle.type == UV_NAMED_PIPE) {
        conn->caller = live_unix_caller(live_connection_fd(conn));
    } else if (conn->caller == NULL && conn->tls != NULL) {
        conn->caller = g_new0(LiveCaller, 1);
        live_tls_name(conn->tls, conn->caller->certificate,
                      sizeof conn->caller->certificate);
    }
    return conn->caller ?: &nobody;
}

static uint64_t
hash_caller(const LiveCaller *caller)
{
    return hash_bytes(caller->certificate, strlen(caller->certificate),
                      caller->is_unix ? (uint64_t)caller->user + 1 : 0);
}

/* Reads only the local file, because a name service may take long to answer. */
static void
append_user(GString *line, const LiveCaller *caller)
{
    FILE *file = fopen("/etc/passwd", "re");
    const struct passwd *user = NULL;

    while (file != NULL && (user = fgetpwent(file)) != NULL &&
           user->pw_uid != caller->user) {
    }
    if (user != NULL) {
        g_string_append_printf(line, "user:%s (uid %u, pid %d)", user->pw_name,
                               caller->user, caller->process);
    } else {
        g_string_append_printf(line, "user:%u (pid %d)", caller->user,
                               caller->process);
    }
    g_clear_pointer(&file, fclose);
}

static void
append_client(GString *line, LiveConnection *conn, const LiveCaller *caller,
              const PermitRequest *request)
{
    LiveAddress remote;

    if (request->user != NULL) {
        g_string_append_printf(line, "token:%s via ", request->user);
    }
    if (caller->is_unix) {
        append_user(line, caller);
    } else if (conn == NULL) {
        g_string_append_printf(line, "a client of node %u",
                               link_peer(request->link));
    } else {
        live_address_of(&remote, live_connection_fd(conn), true);
        if (conn->tls != NULL && g_str_has_prefix(remote.text, "tcp:")) {
            memmove(remote.text, (char[]){'t', 'l', 's'}, 3);
        }
        g_string_append_printf(line, "%s%s (%s)",
                               *caller->certificate ? "certificate:" : "anyone",
                               caller->certificate, remote.text);
    }
}

/* Each client has a rate of its own, so a flood hides no other client. */
static bool
is_within_rate(LivePermits *permits, const LiveCaller *caller, const char *user)
{
    uint64_t hash = hash_caller(caller) + g_str_hash(user ?: "");
    gint64 *due = &permits->due[hash % G_N_ELEMENTS(permits->due)];
    gint64 now = g_get_monotonic_time();

    if (*due - now >= (gint64)LINES_BURST * G_USEC_PER_SEC) {
        return false;
    }
    *due = MAX(*due, now) + G_USEC_PER_SEC;
    return true;
}

/* Returns NULL if the client causes too many lines. */
static char *
line_about(LivePermits *permits, LiveConnection *conn, const LiveCaller *caller,
           const PermitRequest *request, bool allowed)
{
    bool known = request->user || caller->is_unix || *caller->certificate;
    Slice name = slice_sub(request->name, 0, NAME_SHOWN);
    GString *line;

    if (!(allowed && known) &&
        !is_within_rate(permits, caller, request->user)) {
        live_log_seldom_audit("left out a line: its client causes too many");
        return NULL;
    }
    line = g_string_new(allowed ? "allowed " : "refused ");
    append_client(line, conn, caller, request);
    g_string_append_printf(line, ": %s", request->act);
    if (request->number != 0) {
        g_string_append_printf(line, " %" G_GUINT64_FORMAT, request->number);
    }
    if (name.size > 0) {
        g_string_append_c(line, ' ');
        for (size_t i = 0; i < name.size; i++) {
            g_string_append_c(line, (char)(name.data[i] ?: '?'));
        }
        g_string_append(line, name.size < request->name.size ? "..." : "");
    }
    return g_string_free(line, false);
}

static void
log_line(char *line, uint64_t created)
{
    g_autofree char *whole = g_strdup_printf(
        created != 0 ? "%s, created %" G_GUINT64_FORMAT : "%s", line, created);
    Slice text = slice_text(whole);

    live_log_program(&(Effect){.kind = EFFECT_PROBE,
                               .part_count = 1,
                               .parts = &text,
                               .probe = {PROBE_LOG, 1, {PROBE_LOG_AUDIT}}});
    g_free(line);
}

void
live_permits_log(LivePermits *permits, const LiveCaller *caller,
                 const char *act, bool allowed)
{
    g_assert(caller->is_unix);
    permit_log(&permits->shown,
               line_about(permits, NULL, caller, &(PermitRequest){.act = act},
                          allowed),
               0);
}

/* Administration is audited. So is PERMIT_RUN, if it can be refused. */
static char *
describe(Permits *shown, const PermitRequest *request)
{
    LivePermits *permits = (LivePermits *)shown;
    LiveConnection *conn;

    if ((request->needs & (PERMIT_READ | PERMIT_WRITE)) != 0 ||
        (request->needs == PERMIT_RUN && permits->rules == NULL &&
         request->user == NULL)) {
        return NULL;
    }
    conn = client_at(permits, request->link);
    return conn != NULL
               ? line_about(permits, conn, identify(conn), request, true)
               : NULL;
}

/* Returns true if a node without rules serves this client: it is on this
 * machine, or has shown a certificate. */
static bool
is_trusted(LiveConnection *conn)
{
    LiveAddress remote = {};

    if (!conn->trusted) {
        live_address_of(&remote, live_connection_fd(conn), true);
        conn->trusted = live_address_is_local(&remote) ||
                        (conn->tls != NULL && *identify(conn)->certificate);
    }
    return conn->trusted;
}

static bool
check(Permits *shown, const PermitRequest *request, bool allowed)
{
    LivePermits *permits = (LivePermits *)shown;
    LinkId link = request->link;
    LiveConnection *conn = client_at(permits, link);
    bool stranger = false;

    if (allowed && conn == NULL) {
        /* It is this node, a peer, or a client that has just been reset. */
        allowed = !link_is_stream(link) ||
                  g_hash_table_contains(permits->net->streams, &link);
    } else if (allowed && request->user == NULL) {
        stranger = permits->rules == NULL && !is_trusted(conn);
        allowed =
            permits->rules != NULL
                ? live_rules_allow(permits->rules, identify(conn), request)
                : !stranger;
    }
    if (!allowed && !request->quiet) {
        permit_log(shown,
                   line_about(permits, conn, identify(conn), request, false),
                   0);
    }
    if (stranger) {
        g_strlcpy(shown->refusal,
                  PERMIT_DENIED
                  ": beyond loopback, a client without an "
                  "identity needs a permit line in the node's file",
                  sizeof shown->refusal);
    } else if (!allowed) {
        live_rules_explain(request, shown);
    }
    return allowed;
}

static uint64_t
owner(Permits *shown, LinkId link)
{
    LivePermits *permits = (LivePermits *)shown;
    LiveConnection *conn = permits->rules ? client_at(permits, link) : NULL;

    /* Its lower half is not 0 either. */
    return conn != NULL ? hash_caller(identify(conn)) | 1u << 31 : 0;
}

static bool
has_tls(Permits *shown, LinkId link)
{
    const LiveConnection *conn = client_at((LivePermits *)shown, link);

    return conn != NULL && conn->tls != NULL;
}

static GPtrArray *
ref_rules(const LiveConfig *config)
{
    return config->access.rules ? g_ptr_array_ref(config->access.rules) : NULL;
}

void
live_permits_init(LivePermits *permits, const LiveConfig *config)
{
    *permits = (LivePermits){.shown = {.check = check,
                                       .owner = owner,
                                       .offered_by_http = PERMIT_GUARDS_HTTP,
                                       .has_tls = has_tls,
                                       .describe = describe,
                                       .log = log_line},
                             .rules = ref_rules(config)};
}

void
live_permits_clear(LivePermits *permits)
{
    g_clear_pointer(&permits->rules, g_ptr_array_unref);
}

void
live_permits_reload(LivePermits *permits, const LiveConfig *config)
{
    g_autoptr(GPtrArray) old = permits->rules;
    unsigned count = 0;

    permits->rules = ref_rules(config);
    if (live_rules_equal(old, permits->rules)) {
        return;
    }
    for (NodeId id = 1; id <= NODE_ID_MAX; id++) {
        LiveConnection *conn = permits->net->clients[id];

        if (conn != NULL &&
            live_rules_narrow(old, permits->rules, identify(conn))) {
            live_streams_reset(conn);
            count++;
        }
    }
    if (permits->rules == NULL) {
        live_log_warning(
            "no permit line is left, so each client on this machine or with a "
            "certificate may do everything");
    }
    live_log("took new rules, and reset %u client%s", count,
             count == 1 ? "" : "s");
}

/* @open has the permissions that a caller without authentication can use.
 * With @guarded, that holds only for callers on this machine. */
static void
warn(const LiveConfig *config, const LiveAddress *addresses, unsigned count,
     unsigned open, bool guarded, const char *advice)
{
    const LiveAddress *worst = NULL;

    for (const LiveAddress *at = addresses; at < addresses + count; at++) {
        if (at->socket.ss_family != AF_UNIX &&
            !(at->tls && config->access.tls.ca != NULL) &&
            (worst == NULL || !live_address_is_local(at))) {
            worst = at;
        }
    }
    if (worst != NULL && open != 0) {
        live_log_warning("%s%s %s can %s without authentication; %s",
                         config->log_json ? "" : "warning: ",
                         guarded || live_address_is_local(worst)
                             ? "every user of this machine who connects to"
                             : "anyone who reaches",
                         worst->text,
                         open == PERMIT_ADMINISTER ? "administer this node"
                         : open == PERMIT_RUN
                             ? "run tasks"
                             : "administer this node and run tasks",
                         advice);
    }
}

void
live_permits_warn(const LivePermits *permits, const LiveConfig *config)
{
    unsigned risky = PERMIT_ADMINISTER | PERMIT_RUN, open = 0;

    for (unsigned bit = PERMIT_ADMINISTER; bit <= PERMIT_RUN; bit *= 2) {
        PermitRequest request = {.needs = bit, .scope = PERMIT_ANY};

        open |= live_rules_allow(permits->rules, &nobody, &request) ? bit : 0;
    }
    warn(config, config->listen_peers, config->listen_peer_count,
         permits->shown.offered & risky, false,
         "give the peers unix: or tls: addresses");
    warn(config, config->listen_clients, config->listen_client_count,
         permits->shown.offered & open, permits->rules == NULL,
         "see PERMISSIONS in seedbed-node(1)");
    warn(config, config->listen_http, config->listen_http_count,
         permits->shown.offered_by_http & open, permits->rules == NULL,
         "see PERMISSIONS in seedbed-node(1)");
}
