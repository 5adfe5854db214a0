/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the live host whether a client may do something.
 *
 * The host knows who each client is, and has the rules: the lines `permit` of
 * seedbed-node(1). It logs refusals. If new rules take
 * something from a connected client, the host resets its stream, so a
 * subscription is checked only when it begins. A simulation has no rules.
 *
 *     node->permits = permit_take(setup, PERMIT_READ | PERMIT_WRITE);
 *     ...
 *     if (!permit_check(node->permits, &(PermitRequest){
 *             .link = link, .needs = PERMIT_WRITE, .act = "put",
 *             .scope = PERMIT_KEY, .name = key})) {
 *         answer with permit_refusal(node->permits), and do nothing else
 *     }
 *
 * Check where a request arrives, never where a replicated command is applied:
 * other nodes may have other rules. This header is installed. */
#ifndef SEEDBED_PERMIT_H
#define SEEDBED_PERMIT_H

#include "nodes/node.h"

#ifdef __cplusplus
extern "C" {
#endif

/* The permissions are bits. None includes another. */
enum {
    PERMIT_READ = 1,
    PERMIT_WRITE = 2,
    PERMIT_ADMINISTER = 4,
    PERMIT_RUN = 8, /* start tasks */
    PERMIT_ALL = 15,
    PERMIT_MONITOR = 16, /* only for permit_metrics() */
    /* No permission. Older gateways need it in Permits.offered_by_http. */
    PERMIT_GUARDS_HTTP = 32,
};

/* What a request touches. A rule without a scope covers all of these. */
typedef enum PermitScope {
    PERMIT_WHOLE, /* anything; no rule with a scope covers it */
    PERMIT_KEY,   /* a key or a prefix; it must begin with the rule's scope */
    /* A topic or a pattern; it must lie within the rule's. "/GROUP" may follow,
     * or "/" for a reader that is in no group. */
    PERMIT_TOPIC,
    PERMIT_ANY, /* nothing that has a name; every scope covers it */
} PermitScope;

typedef struct PermitRequest {
    LinkId link;     /* where it came from; peers may do everything */
    unsigned needs;  /* the client needs all these permissions */
    const char *act; /* for the log, such as "delete group" */
    PermitScope scope;
    Slice name; /* the key or topic; with other scopes only for the log */
    /* NULL, or a user that the program has authenticated itself. Then the
     * permissions in @granted count instead of the host's rules. */
    const char *user;
    unsigned granted;
    bool quiet;      /* log nothing, for instance while a list is filtered */
    bool either;     /* one of the permissions in @needs is enough */
    uint64_t number; /* for the log: a node or a task; 0: none */
} PermitRequest;

/* The host owns it. It stays valid until the node is freed. */
typedef struct Permits {
    /* For permit_check(), which passes its own verdict as @allowed. */
    bool (*check)(struct Permits *permits, const PermitRequest *request,
                  bool allowed);
    uint64_t (*owner)(struct Permits *permits, LinkId link);
    /* The permissions that requests can need at listen.clients, and at
     * listen.http without a password. The program may change the second. */
    unsigned offered, offered_by_http;
    /* Returns true if the client at @link uses TLS. May be NULL. */
    bool (*has_tls)(struct Permits *permits, LinkId link);
    /* For permit_describe() and permit_log(). Both may be NULL. */
    char *(*describe)(struct Permits *permits, const PermitRequest *request);
    void (*log)(char *line, uint64_t created);
    /* The program may set this in make(). It returns NULL if a rule with one
     * @permission and @scope can allow a request, or else what it expects as
     * the scope. The host refuses rules that cannot. */
    const char *(*check_scope)(const void *context, unsigned permission,
                               const char *scope);
    const void *context;
    char refusal[128]; /* for permit_refusal() */
} Permits;

/* Call this in make(). It promises that the program checks every request: a
 * host with rules refuses other programs. @offered has the permissions that
 * requests can need. Returns NULL if the host has no permissions. */
static inline Permits *
permit_take(const NodeSetup *setup, unsigned offered)
{
    if (setup->permits != NULL) {
        setup->permits->offered |= offered;
    }
    return setup->permits;
}

static inline bool
permit_suffices(const PermitRequest *request, unsigned granted)
{
    return request->either ? (request->needs & granted) != 0
                           : (request->needs & ~granted) == 0;
}

/* Returns true if @request is allowed. @permits may be NULL. */
static inline bool
permit_check(Permits *permits, const PermitRequest *request)
{
    bool allowed =
        request->user == NULL || permit_suffices(request, request->granted);

    return permits != NULL ? permits->check(permits, request, allowed)
                           : allowed;
}

/* Returns what the client at @link needs for /metrics. */
static inline PermitRequest
permit_metrics(LinkId link)
{
    PermitRequest request = {.link = link,
                             .needs = PERMIT_READ | PERMIT_MONITOR,
                             .act = "get /metrics",
                             .either = true};

    return request;
}

/* Returns a line for the log about the allowed @request, or NULL if it is not
 * audited. Call this while the client is connected. Pass the line to
 * permit_log(), or to free() if the act is not carried out. */
static inline char *
permit_describe(Permits *permits, const PermitRequest *request)
{
    return permits != NULL && permits->describe != NULL
               ? permits->describe(permits, request)
               : NULL;
}

/* Logs that an act was carried out, or may have been. Frees @line, which may be
 * NULL. @created is the number of a new task or the like, or 0. */
static inline void
permit_log(Permits *permits, char *line, uint64_t created)
{
    if (line != NULL) {
        permits->log(line, created);
    }
}

/* Logs that the program has refused @request for a reason of its own. */
static inline void
permit_refuse(Permits *permits, const PermitRequest *request)
{
    if (permits != NULL) {
        permits->check(permits, request, false);
    }
}

/* Returns a hash of the identity of the client at @link, which is the same at
 * all nodes. Returns 0 if there are no rules, or @link is not a client's. */
static inline uint64_t
permit_owner(Permits *permits, LinkId link)
{
    return permits != NULL ? permits->owner(permits, link) : 0;
}

/* Every refusal begins with this text. The protocols send it with their status
 * INVALID, which clients of all releases take as final. */
#define PERMIT_DENIED "permission denied"

/* Returns a line for the client that the rules have just refused. It is valid
 * until the next check. */
static inline const char *
permit_refusal(const Permits *permits)
{
    return permits->refusal;
}

/* Returns true if @text, which a node has answered, is a refusal. */
static inline bool
permit_is_refusal(Slice text)
{
    size_t i = 0;

    while (i < text.size && i < sizeof PERMIT_DENIED - 1 &&
           text.data[i] == (uint8_t)(PERMIT_DENIED)[i]) {
        i++;
    }
    return i == sizeof PERMIT_DENIED - 1;
}

#ifdef __cplusplus
}
#endif

#endif
